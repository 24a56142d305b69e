using System.Text.RegularExpressions;
using Armadillo.Testing.Postgres.Programs;
using Microsoft.Extensions.DependencyInjection;
using static Armadillo.Testing.Postgres.Tests.ChosenNamesTests;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>Stands for a server that others run, with their users and data.</summary>
public sealed partial class ForeignServer : IAsyncLifetime
{
    private readonly ServiceProvider _services = new ServiceCollection().AddArmadillo().AddPostgres().BuildServiceProvider();
    private PostgresServer _server = null!;

    public string ConnectionString => _server.SuperuserConnectionString;

    public IReadOnlyDictionary<string, string> Access => _server.Instance.Access;

    public async Task InitializeAsync() => _server = await _services.GetRequiredService<IPostgresStarter>().StartAsync(
        new PostgresSpec { Migrations = [Migration.FromSql("CREATE ROLE accountant; CREATE TABLE invoices AS SELECT 42 AS amount")] });

    public async Task DisposeAsync()
    {
        // xUnit also disposes a fixture that could not start because the server is not installed.
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        await _services.DisposeAsync();
    }

    public Task<string> DumpAsync() => RunDumpToolAsync("pg_dumpall", $"--dbname={Access["superuserUrl"]}");

    /// <summary>Returns one database with its owner, settings and privileges.</summary>
    public Task<string> DumpAsync(string database) =>
        RunDumpToolAsync("pg_dump", "--create", $"--dbname={_server.Access.GetSuperuserDatabase(_server.Port, database).Url}");

    /// <summary>Runs SQL as the superuser.</summary>
    public Task<object?> RunAsync(string sql, string database = "postgres") =>
        QueryAsync(_server.Access.GetSuperuserDatabase(_server.Port, database).ConnectionString, sql);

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
        using var pause = await _server.Queue.PauseAsync();
        var (exitCode, dump) = await CommandRunner.RunAsync(
            _server.Installation!.GetPath(tool),
            ["--no-sync", .. arguments],
            default,
            new Dictionary<string, string> { ["PGPASSWORD"] = _server.Access.SuperuserPassword });
        Assert.True(exitCode == 0, dump);
        return RandomKey().Replace(dump, "");
    }

    [GeneratedRegex(@"^\\(un)?restrict .*$", RegexOptions.Multiline)]
    private static partial Regex RandomKey();
}
