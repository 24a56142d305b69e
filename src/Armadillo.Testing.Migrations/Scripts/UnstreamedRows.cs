using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.MigrationFolders.Scripts;

/// <summary>Explains why the rows of a large script cannot stay in its file, and so need more memory than the process has.</summary>
internal static class UnstreamedRows
{
    /// <summary>A start holds more copies than this of what stays in the text, in bytes and in two-byte characters.</summary>
    private const int MinCopies = 8;

    /// <summary>Copies that are no longer used, and the gaps between them, have exhausted a heap of twenty times the text.</summary>
    private const int MaxCopies = 32;

    private const int SampleLength = 64 * 1024;

    /// <param name="open">Opens the script.</param>
    /// <param name="scan">What stays in the file.</param>
    /// <param name="placeholder">Matches at the start of a placeholder; null for none.</param>
    /// <param name="availableBytes">The most memory that the process can have.</param>
    /// <returns>A warning if the rest may not fit; otherwise null.</returns>
    /// <exception cref="InvalidDataException">The rest cannot fit.</exception>
    public static string? Check(Func<Stream> open, ScriptScan scan, Regex? placeholder, long availableBytes)
    {
        var kept = scan.Length - scan.Omissions.Sum(omission => omission.Length);
        var isTooLarge = kept * MinCopies > availableBytes || kept > RowScanner.MaxStatementLength;
        if (!isTooLarge && kept * MaxCopies <= availableBytes)
        {
            return null;
        }

        var problem = string.Create(
            CultureInfo.InvariantCulture,
            $"{kept >> 20} MiB of the file cannot be streamed, because {FindReason(ReadSample(open, scan), placeholder)}. The start "
            + $"needs several copies, which {(isTooLarge ? "do" : "may")} not fit into the {availableBytes >> 20} MiB that this process "
            + $"may use. Split the file, or give the process more memory.");
        if (isTooLarge)
        {
            throw new InvalidDataException($"line 1: {problem}");
        }

        return problem;
    }

    /// <summary>Reads from the middle of the longest stretch without an omission.</summary>
    private static string ReadSample(Func<Stream> open, ScriptScan scan)
    {
        var starts = scan.Omissions.Select(omission => omission.End).Prepend(0);
        var ends = scan.Omissions.Select(omission => omission.Offset).Append(scan.Length);
        var (start, end) = starts.Zip(ends).MaxBy(stretch => stretch.Second - stretch.First);
        var sample = new byte[Math.Min(end - start, SampleLength)];
        using var source = open();
        ScriptFile.Skip(source, start + ((end - start - sample.Length) / 2));
        source.ReadExactly(sample);
        return Encoding.Latin1.GetString(sample);
    }

    private static string FindReason(string sample, Regex? placeholder)
    {
        if (placeholder is not null && Enumerable.Range(0, sample.Length).Any(index => placeholder.IsMatch(sample.AsSpan(index))))
        {
            return "its rows have placeholders";
        }

        if (sample.Contains("\n--", StringComparison.Ordinal))
        {
            return "its rows have lines that begin with --, as comments and markers do";
        }

        return sample.Contains('"', StringComparison.Ordinal)
            ? "its rows differ in text within double quotes, which may be names, or in more than their values"
            : "its statements have comments, or differ in more than their values";
    }
}
