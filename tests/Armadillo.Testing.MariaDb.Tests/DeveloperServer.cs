using System.Diagnostics;

namespace Armadillo.Testing.MariaDb.Tests;

/// <summary>What a developer does on a server that test runs use as an existing one.</summary>
/// <param name="host">The server.</param>
/// <param name="client">The client. The dump tool's name begins with its name.</param>
internal sealed class DeveloperServer(MariaDbServer host, string client)
{
    private string DumpTool => client == "mariadb" ? "mariadb-dump" : $"{client}dump";

    public Task<string?> RunAsync(string sql) => MariaDbQuery.RunAsync(host.ConnectionString, sql);

    public async Task<string[]> ListAsync(string query) => (await RunToolAsync(client, query, "--batch", "--raw", "--skip-column-names"))
        .Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>MySQL cannot load its own dump of a trigger that was created in a batch.</summary>
    public Task<string> DumpAsync(string database) => RunToolAsync(
        DumpTool, "", "--routines", "--skip-triggers", "--skip-comments", "--skip-lock-tables", "--loose-set-gtid-purged=OFF", database);

    public Task LoadAsync(string database, string dump) => RunToolAsync(client, $"CREATE DATABASE `{database}`; USE `{database}`;\n{dump}");

    public async Task<string> ShowGrantsAsync(string user) =>
        string.Join(";\n", (await ListAsync($"SHOW GRANTS FOR `{user}`")).Order(StringComparer.Ordinal));

    /// <summary>Ends the connection that holds a run's lock, which is all that the server notices of a killed test host.</summary>
    public async Task KillAsync(KitTopology run)
    {
        var lease = await FindLeaseAsync(run);
        await RunAsync($"KILL {await RunAsync($"SELECT is_used_lock('{lease}')")}; DO get_lock('{lease}', 60); DO release_all_locks()");
    }

    public async Task<string> FindLeaseAsync(KitTopology run)
    {
        var database = run.Instance.Access["database"];
        var marker = await RunAsync(
            $"SELECT routine_name FROM information_schema.routines WHERE routine_schema = '{database}' AND routine_name LIKE 'arm%'");
        return string.IsNullOrEmpty(marker) ? database : marker;
    }

    private async Task<string> RunToolAsync(string tool, string input, params string[] arguments)
    {
        var start = new ProcessStartInfo(tool, [$"--defaults-file={host.Instance.Directories.Root}/client.cnf", .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, await errors);
        return await output;
    }
}
