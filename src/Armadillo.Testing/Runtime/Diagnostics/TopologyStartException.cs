using System.Globalization;
using System.Text;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing;

/// <summary>
/// The exception that is thrown when a topology cannot be started. Everything that was started has been stopped, and the logs are kept.
/// </summary>
public sealed class TopologyStartException : Exception
{
    /// <param name="topology">Name of the topology.</param>
    /// <param name="directory">Its directory.</param>
    /// <param name="problems">The problems, the cause first.</param>
    /// <param name="survivors">Instances that could not be stopped.</param>
    /// <param name="secrets">Hides what the problems show of secrets.</param>
    internal TopologyStartException(
        string topology, string directory, IReadOnlyList<Exception> problems, IReadOnlyList<string> survivors, SecretMask secrets)
        : base(
            secrets.Apply(Compose(topology, directory, problems, survivors)),
            MaskedException.Replace(problems[0].InnerException, secrets))
    {
        Problems = problems;
        Directory = directory;
    }

    /// <summary>All errors, the cause first.</summary>
    public IReadOnlyList<Exception> Problems { get; }

    /// <summary>The topology's directory with the logs; kept.</summary>
    public string Directory { get; }

    /// <inheritdoc/>
    public override string Message => Bundle is null ? base.Message : $"{base.Message}{Environment.NewLine}  failure bundle: {Bundle}";

    /// <summary>Path of the failure bundle, when one was written.</summary>
    internal string? Bundle { get; set; }

    private static string Compose(string topology, string directory, IReadOnlyList<Exception> problems, IReadOnlyList<string> survivors)
    {
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"Topology '{topology}' could not be started: {problems[0].Message}");
        foreach (var problem in problems.Skip(1))
        {
            text.AppendLine().Append(CultureInfo.InvariantCulture, $"also: {problem.Message}");
        }

        if (survivors.Count > 0)
        {
            text.AppendLine().Append(CultureInfo.InvariantCulture, $"  still running: {string.Join(", ", survivors)}");
        }

        if (!problems.Any(problem => problem.Message.Contains(directory, StringComparison.Ordinal)))
        {
            text.AppendLine().Append(CultureInfo.InvariantCulture, $"  artifacts: {directory}");
        }

        return text.ToString();
    }
}
