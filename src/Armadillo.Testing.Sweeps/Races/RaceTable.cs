using System.Text;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Secrets;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>Shows an order with one column for each actor. In a long one, it marks the steps that conflict and folds the others.</summary>
/// <param name="order">The steps.</param>
/// <param name="conflicts">Tells which steps conflict.</param>
/// <param name="wrongTables">The tables with wrong rows, in lower case. The writes to them are never folded.</param>
internal sealed class RaceTable(IReadOnlyList<RaceStep> order, RaceConflicts conflicts, IReadOnlySet<string> wrongTables)
{
    private const int TotalWidth = 124;
    private const int MinColumnWidth = 30;
    private const int MaxRequestLength = 156;
    private const string Indent = "  ";

    /// <summary>An order with more steps is folded.</summary>
    private const int MaxPlainSteps = 12;

    /// <summary>So many steps of another actor are marked for each side of a preemption.</summary>
    private const int MaxPartners = 2;

    private readonly List<RaceStep> _steps =
        [.. order.Where(step => step.Request is { } request && (!step.IsResumption || request.HasWaited))];

    public List<SequenceRow> ListRows() => _steps.ConvertAll(ToRow);

    /// <summary>Returns the last write to a wrong table, or else the last write, among those whose line is known.</summary>
    public WireRequest? FindLastWrite()
    {
        var writes = _steps.Select(step => step.Request!.Request).Where(request => request is { Kind: RequestKind.Write, Site: not null });
        return writes.Reverse().MinBy(request => request.Footprint?.Writes.Any(wrongTables.Contains) != true);
    }

    public void AppendTo(StringBuilder text, IEnumerable<SequenceRow> remarks, SecretMask mask, ReportSecrets secrets)
    {
        var actors = ListActors(remarks);
        var width = Math.Max(MinColumnWidth, TotalWidth / Math.Max(2, actors.Count));
        var cells = ListCells(mask, secrets).Concat(remarks.Select(remark => new Cell(remark.From, remark.Text))).ToList();

        // Unless each request fits beside its line of code, all are indented below theirs.
        var isStacked = cells.Exists(cell => cell.Site.Length > 0 && cell.SiteAndText.Length > width);
        var columnWidth = isStacked ? cells.SelectMany(ListSiteLines).Max(line => Math.Max(line.Length, width + Indent.Length)) : width;
        AppendLine(actors.ConvertAll(Explain));
        foreach (var cell in cells)
        {
            foreach (var line in ListLines(cell))
            {
                AppendLine(actors.ConvertAll(other => other == cell.Actor ? line : ""));
            }
        }

        IEnumerable<string> ListLines(Cell cell) => isStacked && cell.Site.Length > 0
            ? [.. ListSiteLines(cell), .. mask.Wrap(cell.Text, width).Select(line => Indent + line)]
            : mask.Wrap(cell.SiteAndText, width);

        string[] ListSiteLines(Cell cell) =>
            cell.Site.Length > width && cell.Site.Split(" › ") is [var handler, var sender] ? [handler, $"› {sender}"] : [cell.Site];

        void AppendLine(List<string> texts) =>
            text.Append("\n  ").Append(string.Join(" │ ", texts.Select(cell => cell.PadRight(columnWidth))).TrimEnd());
    }

    /// <summary>Returns the same steps as a table in HTML.</summary>
    public string Draw(IEnumerable<SequenceRow> remarks, SecretMask mask, ReportSecrets secrets)
    {
        var actors = ListActors(remarks);
        var html = new StringBuilder("<table class=\"race\">\n<tr>");
        html.AppendJoin("", actors.Select(actor => Html.Element("th", Explain(actor))));
        foreach (var cell in ListCells(mask, secrets).Concat(remarks.Select(remark => new Cell(remark.From, remark.Text))))
        {
            var step = $"<td class=\"step\">{Html.Element("i", cell.Site)} {Html.Encode(secrets.Hide(mask.Apply(cell.Text)))}";
            html.Append("\n<tr>").AppendJoin("", actors.Select(actor => actor == cell.Actor ? step : "<td>"));
        }

        return html.Append("\n</table>\n").ToString();
    }

    private static string Explain(string actor) => actor switch
    {
        [RaceKnowledge.JobLetter, ..] => $"{actor}, a background job",
        [_] => actor,
        _ => $"{actor}, started by {actor[0]}",
    };

    private List<string> ListActors(IEnumerable<SequenceRow> remarks) =>
        [.. _steps.Select(step => step.Actor).Concat(remarks.Select(remark => remark.From)).Distinct().Order(StringComparer.Ordinal)];

    private static SequenceRow ToRow(RaceStep step)
    {
        var row = SequenceRow.Of(step.Actor, step.Request!.Request, step.Request.Response);
        if (step.IsResumption)
        {
            return row with { Text = $"{row.ShortText} goes on" };
        }

        return step.Request.HasWaited ? row with { Outcome = "waits", Style = RowStyle.Plain } : row;
    }

    /// <summary>Replaces a long request with the outlines of its statements, if they have any.</summary>
    private static SequenceRow Abridge(SequenceRow row)
    {
        if (row.Text.Length > MaxRequestLength && row.Text == row.Request!.Text && row.Request.Outline is { Length: > 0 } outline)
        {
            return row with { Text = outline };
        }

        return row;
    }

    /// <summary>The name of a batch lists its writes, which the cut may have removed.</summary>
    private static string Shorten(string text, WireRequest request, SecretMask mask, ReportSecrets secrets)
    {
        var isCutBatch = text.Length > MaxRequestLength && request is { IsSql: true, Statements.Count: > 1 };
        return mask.Shorten(text, MaxRequestLength) + (isCutBatch ? $" ({secrets.Hide(request.Pattern.Name)})" : "");
    }

    private IEnumerable<Cell> ListCells(SecretMask mask, ReportSecrets secrets)
    {
        var namesServer = _steps.Select(step => step.Pattern!.Server).Distinct().Count() > 1;
        var marked = _steps.Count > MaxPlainSteps ? FindConflictingSteps() : [];
        if (marked.Count > 0)
        {
            marked.UnionWith(FindConflictingWrites());
        }

        for (var index = 0; index < _steps.Count; index++)
        {
            var step = _steps[index];
            var foldedCount = Enumerable.Range(index, _steps.Count - index)
                .TakeWhile(later => marked.Count > 0 && _steps[later].Actor == step.Actor && !IsShown(later)).Count();
            if (foldedCount > 1)
            {
                index += foldedCount - 1;
                yield return new Cell(step.Actor, $"… {foldedCount} other steps");
                continue;
            }

            var row = secrets.Hide(Abridge(ToRow(step)));
            var request = Shorten(mask.Apply(namesServer ? $"{row.To}: {row.Text}" : row.Text), row.Request!, mask, secrets);
            var outcome = row.Outcome.Length > 0 ? $" [{row.Outcome}]" : "";
            yield return new Cell(step.Actor, $"{(marked.Contains(index) ? "► " : "")}{request}{outcome}", row.Site);
        }

        bool IsShown(int index) => marked.Contains(index) || _steps[index].Request is { HasWaited: true } or { Request.IsOutgoing: true }
            || _steps[index].Request!.Response is { ErrorCode: not null };
    }

    /// <summary>
    /// Returns for each interruption the contested steps on both sides of it, and those in between that conflict with them.
    /// </summary>
    private HashSet<int> FindConflictingSteps()
    {
        var marked = new HashSet<int>();
        for (var last = 0; last + 1 < _steps.Count; last++)
        {
            var actor = _steps[last].Actor;
            var resumed = _steps.FindIndex(last + 1, step => step.Actor == actor);
            if (resumed <= last + 1)
            {
                continue;
            }

            var between = Enumerable.Range(last + 1, resumed - last - 1).ToList();
            var own = Enumerable.Range(0, _steps.Count)
                .Where(index => _steps[index].Actor == actor && between.Exists(other => AreContested(index, other))).ToList();
            foreach (var side in own.Where(index => index <= last).TakeLast(1).Concat(own.Where(index => index > last).Take(1)))
            {
                var twins = between.FindAll(other => _steps[other].Pattern == _steps[side].Pattern);
                marked.Add(side);
                marked.UnionWith((twins.Count > 0 ? twins : between.FindAll(other => AreContested(side, other))).TakeLast(MaxPartners));
            }
        }

        return marked;
    }

    /// <summary>Returns the writes to the wrong tables; without such tables, those to which another actor writes too.</summary>
    private List<int> FindConflictingWrites()
    {
        var writes = Enumerable.Range(0, _steps.Count).Where(index => _steps[index].Request!.Request.Kind == RequestKind.Write).ToList();
        var wrong = writes.FindAll(index => ListWrites(index).Any(wrongTables.Contains));
        if (wrong.Count > 0)
        {
            return wrong;
        }

        // The writes of a loop would fill the table.
        var single = writes.GroupBy(index => (_steps[index].Actor, _steps[index].Pattern)).Where(equal => equal.Count() == 1)
            .Select(equal => equal.First()).ToList();
        return single.FindAll(index =>
            single.Exists(other => _steps[other].Actor != _steps[index].Actor && ListWrites(other).Intersect(ListWrites(index)).Any()));

        IReadOnlyList<string> ListWrites(int index) => _steps[index].Request!.Request.Footprint?.Writes ?? [];
    }

    private bool AreContested(int one, int other) =>
        RaceConflicts.AreContested(conflicts.Resolve(_steps[one].Request!.Request), conflicts.Resolve(_steps[other].Request!.Request));

    private sealed record Cell(string Actor, string Text, string Site = "")
    {
        public string SiteAndText => Site.Length == 0 ? Text : $"{Site}  {Text}";
    }
}
