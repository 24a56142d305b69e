using System.Globalization;
using System.Text;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Runs;

/// <summary>The log lines that the instances of a topology wrote during one test, limited in size: important lines first, then the last ones.</summary>
/// <param name="topology">The topology. The slices start at the current end of its logs.</param>
internal sealed class LogSlices(Topology topology)
{
    /// <summary>Maximum number of bytes read from each file to find important lines.</summary>
    private const long MaxReadLength = 4 * 1024 * 1024;
    private const string Ellipsis = "...";

    /// <summary>Characters in front of each line.</summary>
    private const string Indent = " | ";

    private readonly List<(Instance Instance, LogMark Mark)> _marks = [.. topology.Instances.Select(i => (i, i.Log.Mark()))];
    private readonly List<(InstanceState State, object? Run)> _statesAtStart = ListStates(topology);
    private List<(Instance Instance, LogSlice Slice)>? _slices;
    private bool _wasUndisturbed;

    /// <summary>Where the slices begin.</summary>
    public Dictionary<Instance, LogMark> Marks => _marks.ToDictionary();

    /// <summary>Ends the slices at the current end of the logs. Otherwise they end when they are first formatted.</summary>
    public void End() => _slices ??= Read();

    /// <summary>Returns the slices as text; empty when there is no line to show.</summary>
    /// <param name="limit">Maximum number of characters without headings.</param>
    /// <param name="quoted">The lines to leave out; null for none.</param>
    /// <param name="omitsRoutine">Whether to leave out the routine lines if no instance has stopped or started.</param>
    public string ToText(int limit, QuotedLines? quoted, bool omitsRoutine = false)
    {
        var slices = (_slices ??= Read())
            .Select(s => (s.Instance, s.Slice, Lines: quoted?.RemoveFrom(s.Slice.Lines, s.Instance) ?? s.Slice.Lines))
            .Select(s => (s.Instance, s.Slice, UnquotedCount: s.Lines.Count,
                Lines: omitsRoutine && _wasUndisturbed ? RemoveRoutine(s.Lines, s.Instance) : s.Lines))
            .Where(s => s.Lines.Count > 0).ToList();
        if (slices.Count == 0)
        {
            return "";
        }

        var total = slices.Sum(s => s.Lines.Sum(l => (long)l.Text.Length + Indent.Length));
        var share = total <= limit ? int.MaxValue : limit / slices.Count;
        var text = new StringBuilder();
        foreach (var (instance, slice, unquotedCount, lines) in slices)
        {
            AppendHeading(text, instance, slice, isPartlyQuoted: unquotedCount < slice.Lines.Count, unquotedCount - lines.Count);
            AppendSlice(text, instance, slice with { Lines = lines }, share);
        }

        return text.ToString();
    }

    private static List<(InstanceState State, object? Run)> ListStates(Topology topology) =>
        [.. topology.Instances.Select(instance => (instance.State, (object?)instance.GetLastRun()))];

    private static IReadOnlyList<LogLine> RemoveRoutine(IReadOnlyList<LogLine> lines, Instance instance)
    {
        try
        {
            return [.. lines.Where(line => !instance.Plan.Spec.IsRoutineLogLine(line.Text) || instance.Parts.IsImportant(line))];
        }
        catch (Exception e)
        {
            instance.Parts.Note($"{nameof(InstanceSpec.IsRoutineLogLine)} threw {e.GetType().Name}: {e.Message}");
            return lines;
        }
    }

    private List<(Instance Instance, LogSlice Slice)> Read()
    {
        topology.Parts.Secrets.AddFiles();
        _wasUndisturbed = ListStates(topology).SequenceEqual(_statesAtStart);

        // Those that the test has added are read from their beginning.
        var added = topology.Instances.Except(_marks.Select(m => m.Instance))
            .Select(instance => (Instance: instance, Mark: instance.Log.Beginning));
        return [.. _marks.Concat(added).Select(m => (m.Instance, m.Instance.Log.ReadSince(m.Mark, MaxReadLength)))];
    }

    private void AppendHeading(StringBuilder text, Instance instance, LogSlice slice, bool isPartlyQuoted, int routineCount)
    {
        text.Append(CultureInfo.InvariantCulture, $"--- {topology.Name} {instance.Name} logged {slice.Lines.Count} lines");
        if (slice.SkippedBytes > 0)
        {
            text.Append(CultureInfo.InvariantCulture, $" and {slice.SkippedBytes} bytes before them");
        }

        text.Append(isPartlyQuoted ? ", here without what the failure message shows" : "");
        if (routineCount > 0)
        {
            text.Append(CultureInfo.InvariantCulture, $"; the bundle has the {routineCount} routine ones");
        }

        var path = slice.Lines.Select(line => line.Source).Distinct().ToList() switch
        {
            [LogSource.Output] => instance.Log.StandardOutputPath,
            [LogSource.Error] => instance.Log.StandardErrorPath,
            _ => Path.GetDirectoryName(instance.Log.StandardOutputPath),
        };
        text.AppendLine(CultureInfo.InvariantCulture, $" ({path})");
    }

    private static void AppendSlice(StringBuilder text, Instance instance, LogSlice slice, int share)
    {
        if (share == int.MaxValue && slice.SkippedBytes == 0)
        {
            Append(text, slice.Lines);
            return;
        }

        var importantLines = TakeUpTo(slice.Lines.Where(instance.Parts.IsImportant), share);
        var rest = share - importantLines.Sum(l => l.Text.Length + Indent.Length);
        var lastLines = TakeUpTo(slice.Lines.Reverse(), rest);
        lastLines.Reverse();
        importantLines.RemoveAll(lastLines.ToHashSet().Contains);
        if (importantLines.Count > 0)
        {
            text.AppendLine(" important lines:");
            Append(text, importantLines);
        }

        text.AppendLine(CultureInfo.InvariantCulture, $" last {lastLines.Count} lines:");
        Append(text, lastLines);
    }

    private static List<LogLine> TakeUpTo(IEnumerable<LogLine> lines, int characters)
    {
        var fitting = new List<LogLine>();
        foreach (var line in lines)
        {
            var remaining = characters - line.Text.Length - Indent.Length;
            if (remaining < 0)
            {
                // One line alone may be longer than the limit.
                if (fitting.Count == 0 && characters > Ellipsis.Length + Indent.Length)
                {
                    fitting.Add(line with { Text = line.Text[..(characters - Ellipsis.Length - Indent.Length)] + Ellipsis });
                }

                break;
            }

            characters = remaining;
            fitting.Add(line);
        }

        return fitting;
    }

    private static void Append(StringBuilder text, IEnumerable<LogLine> lines)
    {
        foreach (var line in lines)
        {
            text.Append(Indent).AppendLine(line.Text);
        }
    }
}
