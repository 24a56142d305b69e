using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Callbacks;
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
            foreach (var tables in records.Tables.Values.GroupBy(table => table.Name))
            {
                var rows = tables.SelectMany(table => table.Records).ToList();
                digests[new DataColumn(server, tables.Key, RowCount)] = $"{rows.Count}";
                foreach (var column in rows.SelectMany(row => FieldParser.Parse("value", row)).GroupBy(part => part.Column))
                {
                    var values = string.Join('\0', column.Select(part => part.Value).Order(StringComparer.Ordinal));
                    digests[new DataColumn(server, tables.Key, column.Key)] =
                        Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(values)));
                }
            }
        }

        return digests;
    }
}
