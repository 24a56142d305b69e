using System.Text;
using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>What a sweep without an invariant has found. It takes the place of the exception of an invariant.</summary>
/// <param name="message">One sentence about the finding.</param>
/// <param name="judgement">The judgement.</param>
/// <param name="seen">The result of the run.</param>
/// <param name="details">The remarks and the advice, one on each line.</param>
internal sealed class FindingException(string message, Judgement judgement, RunResult seen, List<string> details) : Exception(message)
{
    public SweepFindings Level => judgement.Level;

    public Judgement Judgement => judgement;

    public RunResult Seen => seen;

    /// <summary>Says which result is the expected one in <see cref="Differences"/>.</summary>
    public string Comparison { get; init; } = "";

    public IReadOnlyList<DifferenceLine> Differences { get; init; } = [];

    public IReadOnlyList<ServerException> Exceptions { get; init; } = [];

    public IReadOnlyList<string> Remarks => NeedsRetry ? [.. details, "When the request was sent again, it completed its work."] : details;

    /// <summary>How the same run breaks the option <c>Invariant</c>. That remains if a control explains the finding.</summary>
    public Exception? InvariantFailure { get; set; }

    /// <summary>Whether its data is wrong only until the action is repeated. Only the sweep of a suite tries that.</summary>
    public bool NeedsRetry { get; set; }

    /// <summary>What has written the wrong data; null when that is not known. Only the sweep of a suite looks for it.</summary>
    public CausingWrite? Write { get; set; }

    public static SweepFindings GetLevel(Exception failure) => failure switch
    {
        FindingException finding => finding.Level,
        ApplicationExitException => SweepFindings.ServerError,
        _ => SweepFindings.None,
    };

    /// <summary>Returns whether the data of a failed run is right, so that a worse finding is worth searching for.</summary>
    public static bool IsMinor(Exception failure) =>
        failure is FindingException { Level: < SweepFindings.WrongData, InvariantFailure: null };

    /// <summary>Returns the words before the order or the failure that has led to a wrong result.</summary>
    public static string Introduce(Exception failure) => GetLevel(failure) switch
    {
        SweepFindings.WrongData when failure is FindingException { NeedsRetry: true } => "Unfinished work after",
        SweepFindings.WrongData => "Wrong data after",
        SweepFindings.WrongResponse => "A wrong response after",
        SweepFindings.ServerError when failure is ApplicationExitException => "The application exits after",
        SweepFindings.ServerError => "A server error after",
        _ => "The invariant is broken by",
    };

    public void AppendDetails(StringBuilder text)
    {
        IEnumerable<string> table = Differences.Count == 0 ? [] : DifferenceTable.Align(Differences).Prepend($"{Comparison}:");
        foreach (var line in table.Concat(Remarks).Concat(Exceptions.SelectMany(exception => exception.Lines)))
        {
            text.Append("\n  ").Append(line);
        }
    }
}
