using System.Buffers;
using System.Text;

namespace Armadillo.Testing.Logs;

/// <summary>
/// Finds lines that contain certain texts in log files of any size. Reads in blocks and creates strings only for the lines it finds, so memory does
/// not grow with the file.
/// </summary>
/// <param name="texts">What to look for.</param>
/// <param name="harmlessTexts">Lines that contain one of these do not count.</param>
internal sealed class LogScanner(IReadOnlyList<string> texts, IReadOnlyList<string>? harmlessTexts = null)
{
    private const int BlockSize = 512 * 1024;
    private const int MaxLineLength = 16 * 1024;

    // Bytes are searched as Latin-1 characters: .NET can search for several texts at once only in characters, and Latin-1 has one for each byte.
    private readonly SearchValues<string> _texts = SearchValues.Create([.. texts.Select(text => Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(text)))], StringComparison.Ordinal);

    /// <summary>Scans a file that may still grow, up to its present end.</summary>
    /// <param name="path">The file.</param>
    /// <param name="from">Where to begin.</param>
    /// <param name="maxLines">How many of the lines are kept.</param>
    /// <param name="cancellationToken">Ends the scan with what was found so far.</param>
    /// <returns>The last of the lines, oldest first.</returns>
    internal IReadOnlyList<string> Scan(string path, long from, int maxLines, CancellationToken cancellationToken = default)
    {
        var lastLines = new Queue<string>();
        var bytes = ArrayPool<byte>.Shared.Rent(BlockSize);
        var chars = ArrayPool<char>.Shared.Rent(BlockSize);
        try
        {
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, FileOptions.SequentialScan);
            var (offset, carriedBytes) = (from, 0);
            while (!cancellationToken.IsCancellationRequested)
            {
                var read = RandomAccess.Read(file, bytes.AsSpan(carriedBytes, BlockSize - carriedBytes), offset);
                offset += read;
                var filled = carriedBytes + read;
                var end = bytes.AsSpan(0, filled).LastIndexOf((byte)'\n') + 1;

                // A line longer than a block is searched in pieces, the last line of a file as it is.
                end = read == 0 || (end == 0 && filled == BlockSize) ? filled : end;
                var textLength = TerminalText.Clean(bytes.AsSpan(0, end));
                Encoding.Latin1.GetChars(bytes.AsSpan(0, textLength), chars);
                Search(bytes.AsSpan(0, textLength), chars.AsSpan(0, textLength), lastLines, maxLines);
                bytes.AsSpan(end, filled - end).CopyTo(bytes);
                carriedBytes = filled - end;
                if (read == 0)
                {
                    break;
                }
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(bytes);
            ArrayPool<char>.Shared.Return(chars);
        }

        return [.. lastLines];
    }

    private void Search(ReadOnlySpan<byte> bytes, ReadOnlySpan<char> chars, Queue<string> lastLines, int maxLines)
    {
        for (var position = 0; position < chars.Length;)
        {
            var hit = chars[position..].IndexOfAny(_texts);
            if (hit < 0)
            {
                break;
            }

            hit += position;
            var start = chars[..hit].LastIndexOfAny('\n', '\r') + 1;
            var length = chars[hit..].IndexOfAny('\n', '\r');
            var end = length < 0 ? chars.Length : hit + length;
            position = end + 1;
            var line = Encoding.UTF8.GetString(bytes[start..Math.Min(end, start + MaxLineLength)]).TrimEnd('\r');
            if (harmlessTexts?.Any(text => line.Contains(text, StringComparison.Ordinal)) == true)
            {
                continue;
            }

            lastLines.Enqueue(line);
            if (lastLines.Count > maxLines)
            {
                lastLines.Dequeue();
            }
        }
    }
}
