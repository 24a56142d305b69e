using System.Text;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Sweeps;

/// <summary>Writes the rows of a run as lines of a message, one below the other.</summary>
internal static class StepList
{
    private const int MaxLines = 30;
    private const int MaxTextLength = 80;

    /// <summary>The longest group of lines that is folded when it is repeated, such as an insert and its acknowledgement.</summary>
    private const int MaxGroupLength = 3;

    private const int MinRepetitions = 3;

    /// <summary>Appends the rows around the failure, or the first ones if there is none.</summary>
    public static void Append(StringBuilder text, List<SequenceRow> all, SecretMask mask)
    {
        // Rows are folded if they look the same, although they show different requests.
        var rows = Fold(all.ConvertAll(row => row with { Text = row.To is null ? row.Text : row.ShortText, Request = null }));
        var first = Math.Clamp(rows.FindIndex(row => row.Style == RowStyle.Failure) - (MaxLines / 2), 0, rows.Count);
        var shown = rows.Skip(first).Take(MaxLines).ToList();
        var width = shown.Select(row => row.To is null ? 0 : GetRoute(row).Length).DefaultIfEmpty().Max();
        var siteWidth = shown.Select(row => row.Site.Length > 0 ? row.Site.Length + 2 : 0).DefaultIfEmpty().Max();
        if (first > 0)
        {
            text.Append("\n    … ").Append(SweepText.Count(first, "earlier line"));
        }

        foreach (var row in shown)
        {
            text.Append(row.Style == RowStyle.Failure ? "\n  ✖ " : "\n    ");
            if (row.To is null)
            {
                text.Append(row.From).Append(' ').Append(row.Text);
                continue;
            }

            text.Append(GetRoute(row).PadRight(width + 2)).Append(row.Site.PadRight(siteWidth))
                .Append(mask.Shorten(row.Text, MaxTextLength));
            if (row.Outcome.Length > 0)
            {
                text.Append("  [").Append(row.Outcome).Append(']');
            }
        }

        if (first + shown.Count < rows.Count)
        {
            text.Append("\n    … ").Append(SweepText.Count(rows.Count - first - shown.Count, "later line"));
        }
    }

    private static string GetRoute(SequenceRow row) => $"{row.From} → {row.To}";

    private static List<SequenceRow> Fold(List<SequenceRow> rows)
    {
        var folded = new List<SequenceRow>();
        for (var index = 0; index < rows.Count;)
        {
            var length = Enumerable.Range(1, MaxGroupLength).FirstOrDefault(length => CountRepetitions(index, length) >= MinRepetitions);
            if (length == 0)
            {
                folded.Add(rows[index++]);
                continue;
            }

            var count = CountRepetitions(index, length);
            folded.AddRange(rows.GetRange(index, length));
            folded.Add(SequenceRow.Remark("…", length == 1 ? $"{count} times" : $"these {length} steps {count} times"));
            index += count * length;
        }

        return folded;

        int CountRepetitions(int start, int length)
        {
            var end = start + length;
            while (end < rows.Count && rows[end] == rows[end - length])
            {
                end++;
            }

            return (end - start) / length;
        }
    }
}
