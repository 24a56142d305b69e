using System.Collections;
using Armadillo.Testing.MariaDb.Tables;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>Keeps the rows of a baseline: the first ones in memory, and the others in a file.</summary>
/// <param name="getDirectory">Returns a directory that lives as long as the baseline.</param>
internal sealed class RowStore(Func<string> getDirectory)
{
    private long _freeMemory = 16 << 20;

    private string FilePath => field ??= Path.Combine(getDirectory(), $"rows-{Guid.NewGuid():N}");

    /// <summary>Returns one collection for several, without copying them.</summary>
    public static IReadOnlyCollection<Row> Join(IReadOnlyList<IReadOnlyCollection<Row>> parts) =>
        new CountedRows(parts.Sum(part => part.Count), parts.SelectMany(part => part));

    public async Task<IReadOnlyCollection<Row>> AddAsync(IAsyncEnumerable<Row> rows)
    {
        var parts = new List<IReadOnlyCollection<Row>>();
        await foreach (var batch in TableRows.BatchAsync(rows).ConfigureAwait(false))
        {
            _freeMemory -= batch.Sum(row => row.EstimateMemory());
            parts.Add(_freeMemory >= 0 || batch.Count == 0 ? batch : Write(batch));
        }

        return Join(parts);
    }

    private CountedRows Write(List<Row> rows)
    {
        using var writer = new BinaryWriter(new FileStream(FilePath, FileMode.Append));
        var offset = writer.BaseStream.Position;
        foreach (var row in rows)
        {
            writer.Write(row.Hash);
            writer.Write(row.Values.Length);
            foreach (var value in row.Values)
            {
                writer.Write(value?.Length ?? -1);
                writer.Write(value ?? []);
            }
        }

        return new CountedRows(rows.Count, Read(offset, rows.Count));
    }

    private IEnumerable<Row> Read(long offset, int count)
    {
        using var reader = new BinaryReader(File.OpenRead(FilePath));
        reader.BaseStream.Position = offset;
        for (var index = 0; index < count; index++)
        {
            var row = new Row(reader.ReadString(), new byte[reader.ReadInt32()][]);
            for (var column = 0; column < row.Values.Length; column++)
            {
                row.Values[column] = reader.ReadInt32() is >= 0 and var length ? reader.ReadBytes(length) : null;
            }

            yield return row;
        }
    }

    private sealed class CountedRows(int count, IEnumerable<Row> rows) : IReadOnlyCollection<Row>
    {
        public int Count => count;

        public IEnumerator<Row> GetEnumerator() => rows.GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}

/// <summary>How the tables of a baseline are saved.</summary>
/// <param name="Store">Takes the rows.</param>
/// <param name="RestoresRowOrder">Whether large tables without a key are written again as a whole.</param>
/// <param name="Counters">Null when the reset restores the sequences.</param>
internal sealed record CaptureOptions(RowStore Store, bool RestoresRowOrder, AdvancingCounters? Counters);
