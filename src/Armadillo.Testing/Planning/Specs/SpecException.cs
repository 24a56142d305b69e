namespace Armadillo.Testing;

/// <summary>The exception that is thrown when a spec is invalid. Each problem names the option, its value and the fix.</summary>
/// <param name="subject">The subject of the problems, for example <c>Topology 'cluster'</c>.</param>
/// <param name="problems">At least one problem.</param>
/// <param name="innerException">The exception that a callback of the spec threw.</param>
public sealed class SpecException(string subject, IReadOnlyList<string> problems, Exception? innerException = null)
    : Exception(Compose(subject, problems), innerException)
{
    /// <summary>Each problem in one sentence.</summary>
    public IReadOnlyList<string> Problems { get; } = problems;

    /// <summary>One problem in a line with its subject, several as a list below it.</summary>
    internal static string Compose(string subject, IReadOnlyList<string> problems)
    {
        ArgumentNullException.ThrowIfNull(problems);
        return problems.Count == 1
            ? $"{subject}: {problems[0]}"
            : $"{subject} has {problems.Count} problems:{string.Concat(problems.Select(p => $"{Environment.NewLine}  - {p}"))}";
    }
}
