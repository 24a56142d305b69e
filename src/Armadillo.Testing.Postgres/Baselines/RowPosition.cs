using System.Globalization;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>The <c>ctid</c> of a row: its block in the file of the table, and its number there.</summary>
internal readonly record struct RowPosition(uint Block, ushort Item)
{
    public static RowPosition Parse(ReadOnlySpan<byte> text)
    {
        var comma = text.IndexOf((byte)',');
        return new RowPosition(
            uint.Parse(text[1..comma], CultureInfo.InvariantCulture), ushort.Parse(text[(comma + 1)..^1], CultureInfo.InvariantCulture));
    }

    /// <summary>Writes positions as a value of the type <c>tid[]</c>.</summary>
    public static string ToArray(IEnumerable<RowPosition> positions) =>
        $"'{{{string.Join(',', positions.Select(position => $"\"({position.Block},{position.Item})\""))}}}'::tid[]";
}
