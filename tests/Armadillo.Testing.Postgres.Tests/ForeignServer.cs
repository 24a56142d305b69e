using System.Text.RegularExpressions;
using Armadillo.Testing.Postgres.Programs;
using static Armadillo.Testing.Postgres.Tests.ChosenNamesTests;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>Stands for a server that others run, with their users and data.</summary>
public partial class ForeignServer() : StartedServer(new()
{
    Migrations = [SqlMigration.FromSql("CREATE ROLE accountant; CREATE TABLE invoices AS SELECT 42 AS amount")],
    InheritRoles = true,
})
{
    public string ConnectionString => Server.SuperuserConnectionString;

    public IReadOnlyDictionary<string, string> Access => Server.Instance.Access;

    public Task<string> DumpAsync() => RunDumpToolAsync("pg_dumpall", $"--dbname={Access["superuserUrl"]}");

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

/// <summary>For classes that look only at the databases of their own runs.</summary>
[CollectionDefinition(nameof(ForeignServer))]
public sealed class SharedForeignServer : ICollectionFixture<ForeignServer>;

/// <summary>For a class whose tests must all leave the server as it was. Its dump is compared when the class ends.</summary>
public sealed class UntouchedServer : ForeignServer
{
    private string? _dump;
    private object? _sharedObjects;

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        (_dump, _sharedObjects) = (await DumpAsync(), await ReadSharedObjectsAsync());
    }

    /// <summary>Must follow each test, because the next run would remove what a test has left.</summary>
    public async Task AssertHasSameRolesAndDatabasesAsync() => Assert.Equal(_sharedObjects, await ReadSharedObjectsAsync());

    public override async Task DisposeAsync()
    {
        try
        {
            Assert.Equal(_dump, _dump is null ? null : await DumpAsync());
        }
        finally
        {
            await base.DisposeAsync();
        }
    }

    private Task<object?> ReadSharedObjectsAsync() => RunAsync("""
        SELECT string_agg(item, chr(10) ORDER BY item) FROM (
            SELECT (to_jsonb(d) - 'datfrozenxid' - 'datminmxid')::text FROM pg_database d
            UNION ALL SELECT r::text FROM pg_authid r
            UNION ALL SELECT m::text FROM pg_auth_members m
            UNION ALL SELECT s::text FROM pg_db_role_setting s
            UNION ALL SELECT c::text FROM pg_shdescription c) items (item)
        """);
}
