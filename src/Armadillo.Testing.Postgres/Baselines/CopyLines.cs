using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>Reads rows in the text format of COPY, each with its position in the table.</summary>
internal static class CopyLines
{
    /// <summary>Gets a row.</summary>
    /// <param name="position">Its <c>ctid</c>.</param>
    /// <param name="line">Its values with the line feed, as <c>COPY … FROM</c> takes them.</param>
    public delegate void Reader(RowPosition position, ReadOnlySpan<byte> line);

    /// <summary>Runs a query whose first column is a <c>ctid</c>, and which has at least one more.</summary>
    public static async Task ReadAsync(NpgsqlConnection connection, string query, Reader read, CancellationToken cancellationToken)
    {
        using var rows = await connection.BeginExportAsync($"COPY ({query}) TO STDOUT", cancellationToken).ConfigureAwait(false);
        var buffer = new byte[1 << 14];
        var length = 0;
        while (await rows.BaseStream.ReadAsync(buffer.AsMemory(length), cancellationToken).ConfigureAwait(false) is > 0 and var count)
        {
            var hasEndOfLine = buffer.AsSpan(length, count).Contains((byte)'\n');
            length += count;
            if (hasEndOfLine)
            {
                length = ReadCompleteLines(buffer.AsSpan(0, length), read);
            }

            if (length == buffer.Length)
            {
                Array.Resize(ref buffer, (int)Math.Min(2L * length, Array.MaxLength));
            }
        }
    }

    /// <summary>Moves an incomplete last line to the beginning, and returns its length.</summary>
    private static int ReadCompleteLines(Span<byte> buffer, Reader read)
    {
        var rest = buffer;
        while (rest.IndexOf((byte)'\n') is >= 0 and var end)
        {
            var tab = rest.IndexOf((byte)'\t');
            read(RowPosition.Parse(rest[..tab]), rest[(tab + 1)..(end + 1)]);
            rest = rest[(end + 1)..];
        }

        rest.CopyTo(buffer);
        return rest.Length;
    }
}
