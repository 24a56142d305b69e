using System.Globalization;
using System.Net;
using System.Text;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Sweeps;

/// <summary>One run that has ended with a wrong result.</summary>
/// <param name="Title">The point or the order.</param>
/// <param name="Rows">What has happened.</param>
/// <param name="Verdict">How the invariant is broken.</param>
/// <param name="Replay">The options that repeat the run.</param>
internal sealed record FailedRun(string Title, IReadOnlyList<SequenceRow> Rows, string Verdict, string Replay)
{
    /// <summary>The participants whose lifelines come first, and those that come last. Default: in the order of their first rows.</summary>
    public (string? Left, string? Right) Edges { get; init; }

    /// <summary>What the scheduler was told and has decided.</summary>
    public string Events { get; init; } = "";
}

/// <summary>Draws runs as sequence diagrams, on a page that the failure bundle shows in a frame.</summary>
internal static class SequenceDiagram
{
    private const int MaxTextLength = 240;

    public const string Style = """
          :root { color-scheme: light dark; --text: #1b1f24; --soft: #5c6670; --back: #fff; --panel: #f4f6f8; --line: #d5dbe1;
            --accent: #0a58ca; --bad: #c92a2a; }
          @media (prefers-color-scheme: dark) { :root { --text: #e4e8ec; --soft: #9aa5b1; --back: #15181c; --panel: #1e2329;
            --line: #363e47; --accent: #6ea8fe; --bad: #ff6b6b; } }
          * { box-sizing: border-box; }
          body { margin: 0; font: 14px/1.45 system-ui, sans-serif; color: var(--text); background: var(--back); }
          details { padding: 6px 0; } summary { font-weight: 600; cursor: pointer; overflow-wrap: anywhere; } p { margin: 6px 0; }
          code, .request { font: 12.5px/1.4 ui-monospace, "DejaVu Sans Mono", monospace; }
          .diagram { display: grid; margin-top: 8px; padding: 10px 0; border: 1px solid var(--line); border-radius: 6px;
            background: var(--panel); }
          .life { border-right: 1px dashed var(--soft); margin-right: -1px; opacity: .6; }
          .name, .Remark, .Failure { z-index: 1; justify-self: center; padding: 2px 10px; border: 1px solid var(--soft); border-radius: 5px;
            background: var(--back); text-align: center; overflow-wrap: anywhere; }
          .name { min-width: 100px; font-weight: 600; } .Remark, .Failure { margin: 8px 4px 2px; }
          .Failure { border-color: var(--bad); background: var(--bad); color: var(--back); font-weight: 600; }
          .request { position: relative; margin: 6px 0 4px; padding: 0 12px 2px; border-bottom: 1px solid; color: var(--soft);
            overflow-wrap: anywhere; }
          .request span { background: var(--panel); } .request b { font-weight: 600; white-space: nowrap; }
          .request i { margin-right: 6px; color: var(--text); font-style: normal; }
          .request::after { content: ""; position: absolute; bottom: -6px; right: 0; border: 5px solid transparent;
            border-right-width: 0; border-left: 9px solid; }
          .left { text-align: right; } .left::after { right: auto; left: 0; transform: scaleX(-1); }
          .Effect { color: var(--accent); border-bottom-width: 2px; } .Lost { color: var(--bad); border-bottom: 2px dashed; }
          .verdict { color: var(--bad); } .legend { color: var(--soft); } .legend span { border-bottom-width: 0; }
        """;

    private const string Head = $"""
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <title>Sweep</title>
        <style>
        {Style}
        </style>
        <p class="legend">Requests from top to bottom: <span class="Effect">lasting effects</span>, <span class="Lost">lost requests and
        responses</span>, and others.</p>

        """;

    private const string Foot = """
        <script>
          const report = () => parent.postMessage({ height: document.body.offsetHeight + 20 }, '*');
          report();
          new ResizeObserver(report).observe(document.body);
        </script>
        </html>

        """;

    /// <summary>Writes the page and the events into the directory of the topology, and adds them to the test's failure bundle.</summary>
    public static void AddToBundle(SweepHost host, IReadOnlyList<FailedRun> runs)
    {
        var directory = host.Topology.Workspace.Directory;
        var name = string.Create(CultureInfo.InvariantCulture, $"sweep-{Directory.GetFiles(directory, "sweep-*.html").Length + 1}.html");
        var path = Path.Combine(directory, name);
        var mask = host.GetMask();
        File.WriteAllText(path, Head + DrawAll(runs, mask, showsReplay: true) + Foot);
        host.Topology.AddToFailureBundle(name, path);

        var eventsPath = $"{path[..^".html".Length]}-events.txt";
        File.WriteAllLines(eventsPath, runs.SelectMany(run => new[] { $"# {run.Title}", run.Events }).Select(mask.Apply));
        host.Topology.AddToFailureBundle(Path.GetFileName(eventsPath), eventsPath);
    }

    /// <summary>Returns the diagrams as a part of a page that has <see cref="Style"/>.</summary>
    public static string DrawAll(IEnumerable<FailedRun> runs, SecretMask mask, bool showsReplay)
    {
        var page = new StringBuilder();
        foreach (var (index, run) in runs.Index())
        {
            page.Append(index == 0 ? "<details open>" : "<details>").Append("<summary>").Append(Encode(run.Title)).Append("</summary>\n");
            Draw(page, run, mask);
            page.Append("<p class=\"verdict\">").Append(Encode(run.Verdict)).Append("</p>\n");
            if (showsReplay)
            {
                page.Append("<p>Replay: <code>").Append(Encode(run.Replay)).Append("</code></p>\n");
            }

            page.Append("</details>\n");
        }

        return page.ToString();

        string Encode(string text) => WebUtility.HtmlEncode(mask.Apply(text));
    }

    /// <summary>Each participant has two columns of a grid, and its lifeline is the line between them.</summary>
    private static void Draw(StringBuilder page, FailedRun run, SecretMask mask)
    {
        var names = run.Rows.SelectMany(row => new[] { row.From, row.To }).OfType<string>().Distinct()
            .OrderBy(name => name != run.Edges.Left).ThenBy(name => name == run.Edges.Right).ToList();
        var inner = string.Concat(Enumerable.Repeat("minmax(0, 3fr) ", Math.Max(0, (2 * names.Count) - 2)));
        page.Append("<div class=\"diagram\" style=\"grid-template-columns: 80px ").Append(inner).Append("80px\">\n");
        foreach (var name in names)
        {
            var line = GetLine(name);
            Add("life", (1, run.Rows.Count + 2), (line - 1, line), "");
            Add("name", (1, 2), GetColumnsAround(line), Encode(name));
        }

        foreach (var (index, row) in run.Rows.Index())
        {
            var from = GetLine(row.From);
            var text = row.Site.Length > 0 ? $"<i>{Encode(row.Site)}</i> {Encode(row.Text)}" : Encode(row.Text);
            if (row.To is null || row.To == row.From)
            {
                Add(row.To is null ? row.Style.ToString() : "Remark", (index + 2, index + 3), GetColumnsAround(from), text);
                continue;
            }

            var to = GetLine(row.To);
            var outcome = row.Outcome.Length > 0 ? $" <b>[{Encode(row.Outcome)}]</b>" : "";
            var classes = $"request {row.Style}{(to < from ? " left" : "")}";
            Add(classes, (index + 2, index + 3), (Math.Min(from, to), Math.Max(from, to)), $"<span>{text}{outcome}</span>");
        }

        page.Append("</div>\n");

        string Encode(string text) => WebUtility.HtmlEncode(mask.Shorten(text, MaxTextLength));

        int GetLine(string name) => (2 * names.IndexOf(name)) + 2;

        static (int, int) GetColumnsAround(int line) => (line - 1, line + 1);

        void Add(string classes, (int From, int To) rows, (int From, int To) columns, string html)
        {
            var edge = columns.From == 1 ? "; justify-self: start; margin-left: 30px" : "";
            edge = columns.To == (2 * names.Count) + 1 ? "; justify-self: end; margin-right: 30px" : edge;
            page.Append(CultureInfo.InvariantCulture, $"<div class=\"{classes}\" style=\"grid-area: {rows.From} / {columns.From} / ")
                .Append(CultureInfo.InvariantCulture, $"{rows.To} / {columns.To}{(classes == "life" ? "" : edge)}\">{html}</div>\n");
        }
    }
}
