using System.Data;
using System.Data.Common;
using System.Globalization;
using Armadillo.Testing.Chaos;

namespace ChaosRuns;

/// <summary>The transaction workload for a SQL database. Each list is one row, with its values separated by spaces.</summary>
/// <param name="source">The database.</param>
/// <param name="appendSql">Inserts the row <c>@id</c> with the text <c>@item</c>, or appends that text to it.</param>
/// <param name="isRolledBack">Returns whether an exception proves that the server has rolled the transaction back.</param>
internal sealed class SqlLists(DbDataSource source, string appendSql, Func<Exception, bool> isRolledBack)
{
    public const string Schema = "CREATE TABLE lists (id varchar(40) PRIMARY KEY, items text)";

    private const int MaxRuns = 150;

    private static readonly TimeSpan _runDuration = TimeSpan.FromMilliseconds(400);

    /// <summary>The columns of Hermitage's table that lists can show. Its P4 is a lost update.</summary>
    private static readonly IsolationAnomaly[] _columns =
    [
        IsolationAnomaly.G0, IsolationAnomaly.G1a, IsolationAnomaly.G1b, IsolationAnomaly.G1c, IsolationAnomaly.LostUpdate,
        IsolationAnomaly.GSingle, IsolationAnomaly.G2Item,
    ];

    /// <summary>
    /// Repeats runs without faults until they have shown all expected anomalies. Each run must keep the guarantee, and so has none of the
    /// anomalies that this forbids.
    /// </summary>
    public async Task CompareWithHermitageAsync(Topology topology, IsolationLevel level, IsolationGuarantee guarantee, string expected)
    {
        var workload = Workload.Transactions(guarantee, (client, transaction, token) => ExecuteAsync(client, transaction, level, token));
        var options = new ChaosOptions
        {
            HadNoEffect = e => e is ChangeOfMindException || isRolledBack(e),
            OperationInterval = TimeSpan.FromMilliseconds(1),
            OperationTimeout = TimeSpan.FromSeconds(30),
            MinSuccesses = 1,
        };
        SortedSet<IsolationAnomaly> found = [];
        for (var run = 0; run == 0 || (run < MaxRuns && string.Join(' ', found) != expected); run++)
        {
            var report = await Chaos.On(topology).Run(workload).CheckAsync(_runDuration, options);
            found.UnionWith(ListAppendChecker.FindAnomalies(report.GetHistory<ListAppendStep[], ListAppendStep[]>()).Intersect(_columns));
        }

        Assert.Equal(expected, string.Join(' ', found));
    }

    private static DbCommand CreateCommand(DbTransaction transaction, string sql, params (string Name, string Value)[] parameters)
    {
        var command = transaction.Connection!.CreateCommand();
        (command.Transaction, command.CommandText) = (transaction, sql);
        foreach (var (name, value) in parameters)
        {
            var parameter = command.CreateParameter();
            (parameter.ParameterName, parameter.Value) = (name, value);
            command.Parameters.Add(parameter);
        }

        return command;
    }

    private async Task ExecuteAsync(ChaosClient client, ListAppendTransaction steps, IsolationLevel level, CancellationToken token)
    {
        await using var connection = await source.OpenConnectionAsync(token);
        await using var transaction = await connection.BeginTransactionAsync(level, token);
        await steps.RunAsync(
            append: async (key, value) =>
            {
                await using var command = CreateCommand(transaction, appendSql, ("id", key), ("item", $" {value}"));
                await command.ExecuteNonQueryAsync(token);
            },
            read: async key =>
            {
                await using var command = CreateCommand(transaction, "SELECT items FROM lists WHERE id = @id", ("id", key));
                var items = await command.ExecuteScalarAsync(token) as string;
                return items?.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                    .Select(item => int.Parse(item, CultureInfo.InvariantCulture));
            });

        // Aborted reads need transactions that are rolled back.
        if (client.Random.Next(20) == 0)
        {
            throw new ChangeOfMindException();
        }

        await transaction.CommitAsync(token);
    }

    private sealed class ChangeOfMindException() : Exception("The client has rolled the transaction back.");
}
