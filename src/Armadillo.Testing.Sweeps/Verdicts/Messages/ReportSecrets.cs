using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// Hides the <see cref="PossibleSecrets"/> of failed runs wherever their report repeats them. They are guesses, and new in each run, so
/// the mask of the topology does not learn them.
/// </summary>
internal sealed partial class ReportSecrets
{
    /// <summary>No text contains this directory, so that the mask spares nothing.</summary>
    private readonly SecretMask _mask = new(directory: "\0");

    /// <summary>Learns the secrets in the requests of a run, and in all rows that it has written, sent or returned.</summary>
    /// <param name="failure">What is wrong with the run.</param>
    /// <param name="rows">Its requests.</param>
    /// <param name="logged">The requests that its events show, which include the housekeeping.</param>
    public void Learn(Exception failure, IEnumerable<SequenceRow> rows, IEnumerable<WireRequest>? logged = null)
    {
        var shown = rows.Where(row => row.Request is not null)
            .Select(row => (Request: row.Request!, Outcome: row.Response?.Text ?? ""));
        var secrets = shown.Concat((logged ?? []).Select(request => (Request: request, Outcome: "")))
            .DistinctBy(entry => (entry.Request.Text, entry.Outcome))
            .SelectMany(entry => TrafficSecrets.Find(entry.Request, entry.Outcome));
        if (failure is FindingException finding)
        {
            var fields = finding.Seen.AllRows.Concat(finding.Judgement.Differences.Select(difference => difference.Row))
                .SelectMany(row => row.Fields.Concat(row.Headers))
                .Where(field => field.Value is not null && !field.Name.EndsWith("$oid", StringComparison.Ordinal));
            secrets = secrets.Concat(fields.SelectMany(field => PossibleSecrets.Find(field.Name, field.Value!)));
        }

        _mask.Add(secrets.Distinct().SelectMany(Spell));
    }

    public string Hide(string text) => _mask.HideKnownValues(text);

    /// <summary>Call it before the text of the row is cut or wrapped.</summary>
    public SequenceRow Hide(SequenceRow row) =>
        row with { Text = Hide(row.Text), ShortText = Hide(row.ShortText), Outcome = Hide(row.Outcome) };

    public FailedRun Hide(FailedRun run) => run with
    {
        Title = Hide(run.Title),
        Rows = [.. run.Rows.Select(Hide)],
        Verdict = Hide(run.Verdict),
        Replay = Hide(run.Replay),
        Events = Hide(run.Events),
    };

    /// <summary>Returns a secret as drivers and readers rewrite it.</summary>
    private static IEnumerable<string> Spell(string secret)
    {
        secret = secret.Split(SecretMask.CutMark)[0];
        yield return secret;
        yield return secret.ReplaceLineEndings(" ");
        yield return string.Join(' ', secret.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        yield return EscapedCharacter().Replace(secret, @"\$0");
        var name = RequestNames.Generalize(secret);
        if (name.Count(char.IsLetterOrDigit) >= PossibleSecrets.MinLength)
        {
            yield return name;
        }
    }

    [GeneratedRegex(@"['""\\]")]
    private static partial Regex EscapedCharacter();
}
