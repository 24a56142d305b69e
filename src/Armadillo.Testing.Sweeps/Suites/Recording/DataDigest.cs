using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Records;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>
/// Sums up the data of servers that have no checkpoint, to show whether a reset and the earlier requests have brought it back. Each column
/// has a digest of its own, because new keys and times are expected to differ.
/// </summary>
internal static class DataDigest
{
    private const string RowCount = "(rows)";

    public static async Task<Dictionary<DataColumn, string>> ReadAsync(SweptServers servers, TimeSpan timeout)
    {
        var digests = new Dictionary<DataColumn, string>();
        foreach (var (server, reader) in ServerData.CreateReaders(servers))
        {
            var records = new RecordSet(wanted: null);
            var deadline = Deadline.After(timeout, TimeProvider.System);
            await Callback.RunAsync($"Reading the data of {server}", token => reader.ReadAsync(records, token), deadline, default)
                .ConfigureAwait(false);
            foreach (var table in records.Tables.Values)
            {
                Add(digests, $"{server} {table.QualifiedName}", table);
            }
        }

        return digests;
    }

    /// <summary>
    /// The digest in the order of the keys shows a value that has moved to another row. Random keys spoil it, so there is one without an
    /// order too.
    /// </summary>
    private static void Add(Dictionary<DataColumn, string> digests, string source, RecordTable table)
    {
        digests[new DataColumn(source, table.Name, RowCount)] = $"{table.Records.Count}";
        var rows = table.Records.Select(row => FieldParser.Parse("value", row))
            .OrderBy(row => GetKey(row).Length).ThenBy(GetKey, StringComparer.Ordinal);
        foreach (var column in rows.SelectMany(row => row).GroupBy(part => part.Column, part => part.Value))
        {
            digests[new DataColumn(source, table.Name, column.Key)] = Hash(column.Order(StringComparer.Ordinal));
            digests[new DataColumn(source, table.Name, $"{column.Key} by key")] = Hash(column);
        }

        string GetKey(List<Field> row) =>
            string.Join(' ', row.Where(part => table.KeyFields.Contains(part.Name)).Select(part => part.Value));
    }

    private static string Hash(IEnumerable<string?> values) =>
        Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', values))));
}
