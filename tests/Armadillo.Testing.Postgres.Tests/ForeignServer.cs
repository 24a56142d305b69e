using System.Text.RegularExpressions;
using Armadillo.Testing.Postgres.Programs;
using static Armadillo.Testing.Postgres.Tests.ChosenNamesTests;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>Stands for a server that others run, with their users and data.</summary>
public sealed partial class ForeignServer() : StartedServer(
    new() { Migrations = [Migration.FromSql("CREATE ROLE accountant; CREATE TABLE invoices AS SELECT 42 AS amount")] })
{
    private string? _firstDump;

    public string ConnectionString => Server.SuperuserConnectionString;

    public IReadOnlyDictionary<string, string> Access => Server.Instance.Access;

    public Task<string> DumpAsync() => RunDumpToolAsync("pg_dumpall", $"--dbname={Access["superuserUrl"]}");

    /// <summary>Returns the dump of the first call, for classes whose tests must all leave the server as it was.</summary>
    public async Task<string> GetFirstDumpAsync() => _firstDump ??= await DumpAsync();

    /// <summary>Returns one database with its owner, settings and privileges.</summary>
    public Task<string> DumpAsync(string database) =>
        RunDumpToolAsync("pg_dump", "--create", $"--dbname={Server.Access.GetSuperuserDatabase(Server.Port, database).Url}");

    /// <summary>Runs SQL as the superuser.</summary>
    public Task<object?> RunAsync(string sql, string database = "postgres") =>
        QueryAsync(Server.Access.GetSuperuserDatabase(Server.Port, database).ConnectionString, sql);

    /// <summary>Polls a query until it returns true.</summary>
    public async Task WaitUntilAsync(string query)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (await RunAsync(query) is not true)
        {
            await Task.Delay(25, timeout.Token);
        }
    }

    private async Task<string> RunDumpToolAsync(string tool, params string[] arguments)
    {
        using var pause = await Server.Queue.PauseAsync();
        var (exitCode, dump) = await CommandRunner.RunAsync(
            Server.Installation!.GetPath(tool),
            ["--no-sync", .. arguments],
            default,
            new Dictionary<string, string> { ["PGPASSWORD"] = Server.Access.SuperuserPassword });
        Assert.True(exitCode == 0, dump);
        return RandomKey().Replace(dump, "");
    }

    [GeneratedRegex(@"^\\(un)?restrict .*$", RegexOptions.Multiline)]
    private static partial Regex RandomKey();
}
