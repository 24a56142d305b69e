using System.Text;
using Armadillo.Testing.CallSites;
using Armadillo.Testing.ContinuousIntegration;
using Armadillo.Testing.Sweeps.Diagnoses;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps;

/// <summary>Shows a finding as a part of a suite's page: what is wrong and its fix first, and then the evidence.</summary>
/// <param name="run">The failed run.</param>
/// <param name="failure">What is wrong with it.</param>
/// <param name="lead">Its kind of bug.</param>
/// <param name="hide">Hides secrets.</param>
internal sealed class FindingCard(FailedRun run, Exception failure, Lead lead, Func<string, string> hide)
{
    private const int MaxLocations = 5;

    private readonly FindingException? _finding = failure as FindingException;

    /// <param name="steps">The steps of the run, as HTML.</param>
    /// <param name="remarks">What else the reader must know.</param>
    public string Draw(string steps, IEnumerable<string> remarks)
    {
        var html = new StringBuilder();
        if (lead.Diagnosis is { } diagnosis)
        {
            html.Append(Element("p", $"Result: {diagnosis.Outcome}. {diagnosis.Explanation}"))
                .Append(Element("p", $"Fix: {diagnosis.Fix}. See {BugKind.Page}#{diagnosis.Kind.Section}.", "fix"));
        }
        else
        {
            html.Append(Element("p", $"Result: {run.Verdict}."));
        }

        html.AppendJoin("", remarks.Concat(_finding?.Remarks ?? []).Select(remark => Element("p", remark)));
        foreach (var exception in _finding?.Exceptions ?? [])
        {
            html.Append(Element("pre", string.Join('\n', exception.Lines), "exception"));
        }

        if (_finding is { Differences.Count: > 0 })
        {
            html.Append(Element("h4", _finding.Comparison)).Append("<table class=\"rows\">\n")
                .AppendJoin("", _finding.Differences.Select(DrawRow)).Append("</table>\n");
        }

        html.Append("<h4>What happened</h4>\n").Append(steps);
        if (SourceExcerpts.Draw(ListLocations().Distinct().Take(MaxLocations), hide) is { Length: > 0 } source)
        {
            html.Append("<h4>Source</h4>\n").Append(source);
        }

        return html.ToString();
    }

    private string DrawRow(DifferenceLine line)
    {
        var cells = (line.Cells ?? []).Select(cell => Element(cell.Differs ? "mark" : "span", cell.Text));
        return $"<tr>{Element("th", line.Label)}{Element("td", line.Text)}<td><code>{string.Join(", ", cells)}</code></td></tr>\n";
    }

    /// <summary>The lines of the bug come before those of the other writes. Without a kind, the last step of each actor may tell.</summary>
    private IEnumerable<SourceLocation> ListLocations()
    {
        WireRequest?[] requests = [lead.Diagnosis?.Step ?? lead.Step, lead.Diagnosis?.Partner];
        var sites = requests.Select(request => request?.Site).OfType<CallSite>().ToList();
        var thrown = (_finding?.Exceptions ?? []).Select(exception => exception.Location);
        var writes = run.Rows.Where(row => row.Style != RowStyle.Plain).Select(row => row.Request?.Site?.Main);
        var ends = run.Rows.Where(row => lead.Diagnosis is null && row.Request is not null)
            .GroupBy(row => row.From, (_, rows) => rows.Last().Request!.Site?.Sender);
        return sites.Select(site => site.Main).Concat(sites.Select(site => site.Sender)).Concat(thrown).Concat(writes).Concat(ends)
            .OfType<SourceLocation>();
    }

    private string Element(string name, string text, string? style = null) => Html.Element(name, hide(text), style);
}
