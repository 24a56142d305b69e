using Armadillo.Testing.Time;

namespace Armadillo.Testing.FailurePoints;

/// <summary>A point that a server keeps itself. It ends with the process, and so does its count.</summary>
internal sealed class ServerFailurePoint(string name, Fail fail, IFailurePointTarget target, IServerFailurePoints server)
    : ActiveFailurePoint(name, fail, target)
{
    private readonly object? _run = target.CurrentRun;
    private volatile bool _isCleared;
    private bool _isCountFinal;

    /// <summary>Null when the server does not count.</summary>
    private int? _hits = 0;

    /// <summary>Whether the server still has it.</summary>
    public bool IsSet => !_isCleared && _run == Target.CurrentRun;

    private protected override int? FinalHits => _isCountFinal ? _hits : null;

    private protected override int KnownHits => _hits ?? 0;

    public override async Task<int> CountHitsAsync(CancellationToken cancellationToken = default)
    {
        if (IsSet)
        {
            _hits = await server.CountHitsAsync(Name, cancellationToken).ConfigureAwait(false);
        }
        else if (!_isCountFinal)
        {
            throw new InvalidOperationException($"The hits of the {this} are unknown, because its process has exited.");
        }

        return _hits ?? throw new NotSupportedException($"{Target.Name} does not count the hits of its failure points.");
    }

    public override void ReleaseOne() => Release();

    public override void Release() => throw new NotSupportedException($"The {this} holds its callers until it is disposed.");

    internal override async Task ClearAsync(CancellationToken cancellationToken)
    {
        if (!IsSet)
        {
            return;
        }

        if (Target.IsSuspended)
        {
            throw new InvalidOperationException($"The {this} cannot be cleared while the server is suspended. Resume it first.");
        }

        await server.ClearAsync(Name, cancellationToken).ConfigureAwait(false);
        _isCleared = true;
        Target.Note($"failure point '{Name}' cleared");
        _hits = await server.CountHitsAsync(Name, cancellationToken).ConfigureAwait(false);
        _isCountFinal = true;
    }

    internal override string ExplainMiss() => "";

    private protected override async Task WaitCoreAsync(int count, CancellationToken cancellationToken)
    {
        var schedule = default(PollSchedule);
        while (await CountHitsAsync(cancellationToken).ConfigureAwait(false) < count)
        {
            await Task.Delay(schedule.Next(PollSchedule.LongestPause), Target.Time, cancellationToken).ConfigureAwait(false);
        }
    }
}
