using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>The hashes of a table's current rows. Those at the beginning that equal the baseline take no memory.</summary>
/// <param name="Baseline">The saved rows.</param>
/// <param name="EqualCount">The number of rows before the first difference.</param>
/// <param name="Rest">The hashes from there on.</param>
internal sealed record RowHashes(IReadOnlyCollection<Row> Baseline, int EqualCount, List<string> Rest)
{
    public bool IsBaseline => EqualCount == Baseline.Count && Rest.Count == 0;

    public static async Task<RowHashes> ReadAsync(IReadOnlyCollection<Row> baseline, IAsyncEnumerable<string> hashes)
    {
        using var expected = baseline.GetEnumerator();
        var (equalCount, rest) = (0, new List<string>());
        await foreach (var hash in hashes.ConfigureAwait(false))
        {
            if (rest.Count == 0 && expected.MoveNext() && expected.Current.Hash == hash)
            {
                equalCount++;
            }
            else
            {
                rest.Add(hash);
            }
        }

        return new RowHashes(baseline, equalCount, rest);
    }

    public List<string> ToList() => [.. Baseline.Take(EqualCount).Select(row => row.Hash), .. Rest];
}
