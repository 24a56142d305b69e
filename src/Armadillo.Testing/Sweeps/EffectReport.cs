using System.Globalization;
using System.Text;
using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps;

/// <summary>Collects the outcomes of a sweep of effects, and tells them.</summary>
/// <param name="host">The fixture.</param>
/// <param name="request">What the test has asked for.</param>
/// <param name="listGaps">Returns what this sweep could not see.</param>
internal sealed class EffectReport(SweepHost host, EffectSweepRequest request, Func<List<string>> listGaps)
{
    /// <summary>The message tells the story of so many points; the failure bundle has all.</summary>
    private const int MaxStories = 3;

    private const int MaxRowsPerStory = 30;
    private const int MaxTextLength = 80;

    private readonly List<string> _tried = [];
    private readonly List<string> _unreached = [];
    private readonly List<(string Point, PointOutcome Outcome)> _broken = [];

    private string Subject => request.Application?.Name ?? "the test process";

    private string Failure => request.IsCrash ? $"a crash of {Subject}" : $"a lost response to {Subject}";

    public static string Count(int count, string noun) =>
        string.Create(CultureInfo.InvariantCulture, $"{count} {noun}{(count == 1 ? "" : "s")}");

    public static void AppendList(StringBuilder text, string heading, IEnumerable<string> items)
    {
        text.Append('\n').Append(heading);
        foreach (var item in items)
        {
            text.Append("\n  - ").Append(item);
        }
    }

    /// <param name="point">The point.</param>
    /// <param name="outcome">Null when it was not reached.</param>
    public void Add(SweepPoint point, PointOutcome? outcome)
    {
        (outcome is null ? _unreached : _tried).Add(point.Id);
        if (outcome?.Failure is not null)
        {
            _broken.Add((point.Id, outcome));
        }
    }

    /// <summary>Returns the exception for a sweep that has no point to try.</summary>
    public SweepException CreateRefusal(List<SweepPoint> points)
    {
        var text = new StringBuilder();
        if (points.Count > 0)
        {
            text.Append("The action does not pass '").Append(request.Options.Only).Append("'.");
            AppendList(text, "It passes:", points.Select(point => point.Id));
        }
        else
        {
            text.Append("The action had no lasting effect through the connections of ").Append(Subject)
                .Append(", so the sweep proves nothing. An application must get its addresses from the fixture.");
            AppendGaps(text);
        }

        return new SweepException(host.Mask(text.ToString()), []);
    }

    /// <summary>Writes the summary of a sweep that has passed.</summary>
    /// <param name="total">The number of points that were planned.</param>
    /// <returns>The points that were tried.</returns>
    /// <exception cref="SweepException">A point has broken the invariant, or was not reached.</exception>
    public IReadOnlyList<string> Finish(int total)
    {
        var text = new StringBuilder();
        if (_broken.Count > 0)
        {
            throw CreateFailure(total);
        }

        if (_unreached.Count > 0)
        {
            text.Append("The sweep is incomplete. The action must have the same effects after each reset.");
            AppendList(text, "These points were recorded, but not reached again:", _unreached);
            AppendList(text, "The invariant holds at:", _tried.DefaultIfEmpty("no other point"));
            throw new SweepException(host.Mask(text.ToString()), []);
        }

        AppendList(text, $"The invariant holds after {Failure} at {Count(_tried.Count, "point")}:", _tried);
        AppendGaps(text);
        host.Write(text.ToString().TrimStart());
        return _tried;
    }

    private static string GetReplay(string point) =>
        $"new {nameof(SweepOptions)} {{ {nameof(SweepOptions.Only)} = \"{point.Replace("\\", "\\\\").Replace("\"", "\\\"")}\" }}";

    private static void AppendStory(StringBuilder text, IReadOnlyList<SequenceRow> all)
    {
        var rows = all.Where(row => row.Style != RowStyle.Plain).ToList();
        var first = Math.Clamp(rows.FindIndex(row => row.Style == RowStyle.Strike) - (MaxRowsPerStory / 2), 0, rows.Count);
        var shown = rows.Skip(first).Take(MaxRowsPerStory).ToList();
        var width = shown.Max(row => row.To is null ? 0 : GetRoute(row).Length);
        if (first > 0)
        {
            text.Append("\n    … ").Append(Count(first, "earlier line"));
        }

        foreach (var row in shown)
        {
            text.Append(row.Style == RowStyle.Strike ? "\n  ✖ " : "\n    ");
            if (row.To is null)
            {
                text.Append(row.From).Append(' ').Append(row.Text);
                continue;
            }

            text.Append(GetRoute(row).PadRight(width + 2)).Append(SequenceRow.Shorten(row.ShortText, MaxTextLength));
            if (row.Outcome.Length > 0)
            {
                text.Append("  [").Append(row.Outcome).Append(']');
            }
        }

        if (first + shown.Count < rows.Count)
        {
            text.Append("\n    … ").Append(Count(rows.Count - first - shown.Count, "later line"));
        }
        else if (!rows.SkipWhile(row => row.Style != RowStyle.Strike).Any(row => row.Style == RowStyle.Effect))
        {
            text.Append("\n    no further effect");
        }

        static string GetRoute(SequenceRow row) => $"{row.From} → {row.To}";
    }

    private void AppendGaps(StringBuilder text)
    {
        const string Always = "files and memory, and work that a timer starts after the system has become idle";
        AppendList(text, "Not covered:", listGaps().Append(Always));
    }

    private SweepException CreateFailure(int total)
    {
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"The invariant is broken by {Failure} at {_broken.Count} of {Count(total, "point")}.");
        if (_tried.Count + _unreached.Count < total)
        {
            text.Append(" The sweep stopped there.");
        }

        var stories = _broken.ConvertAll(entry =>
            new SequenceStory(entry.Point, entry.Outcome.Rows, host.Describe(entry.Outcome.Failure!), GetReplay(entry.Point))
            {
                Edges = ("the test", null),
            });
        foreach (var (index, story) in stories.Index())
        {
            text.Append("\n\n").Append(story.Title).Append(": ").Append(story.Verdict);
            if (index < MaxStories)
            {
                AppendStory(text, story.Rows);
            }

            text.Append("\n  Replay: ").Append(story.Replay);
        }

        if (_unreached.Count > 0)
        {
            AppendList(text, "\nThese points were recorded, but not reached again:", _unreached);
        }

        SequenceDiagram.AddToBundle(host, stories);
        return new SweepException(host.Mask(text.ToString()), _broken.ConvertAll(entry => entry.Point), _broken[0].Outcome.Failure);
    }
}
