namespace Armadillo.Testing.FailurePoints;

/// <summary>The mode that a <see cref="Fail"/> requests from a server. If no value is set, the point triggers for every caller.</summary>
public sealed class ServerFailMode
{
    private readonly Fail _fail;

    /// <exception cref="NotSupportedException">Only an application can do that.</exception>
    internal ServerFailMode(Fail fail, string server)
    {
        var refused = fail.Action != FailAction.Enable ? $"{nameof(Fail)}.{fail.Action}"
            : fail.SurvivesRestarts ? nameof(Fail.AcrossRestarts)
            : fail.Probability is (_, not null) ? "a seed"
            : null;
        _fail = refused is null ? fail : throw new NotSupportedException(
            $"{server} does not support {refused}: it keeps its failure points itself. Turn one on with Fail.{nameof(Fail.Enable)}().");
    }

    /// <summary>The argument of <see cref="Fail.Enable"/>.</summary>
    public string? Data => _fail.Text;

    /// <summary>The argument of <see cref="Fail.Times"/>.</summary>
    public int? Times => _fail.Limit == int.MaxValue ? null : _fail.Limit;

    /// <summary>The argument of <see cref="Fail.AfterSkipping"/>.</summary>
    public int? Skips => _fail.Skips == 0 ? null : _fail.Skips;

    /// <summary>The argument of <see cref="Fail.WithProbability"/>.</summary>
    public double? Probability => _fail.Probability?.Value;
}
