using System.Diagnostics;
using System.Net.Sockets;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;
using Armadillo.Testing.Tool.Errors;

namespace Armadillo.Testing.Tool.Tests;

/// <summary>Runs the command as a user would, with its own list of running topologies.</summary>
public sealed partial class CommandTests : IAsyncLifetime
{
    private readonly string _root = Directory.CreateTempSubdirectory("armadillo-tool-").FullName;

    private string Spec => Path.Combine(_root, "pair.json");

    public Task InitializeAsync() => File.WriteAllTextAsync(Spec, """
        [
          { "name": "first", "program": "sh", "arguments": ["-c", "echo warning >&2; echo error >&2; echo up; exec sleep 1000"], "environment": { "A": "b" }, "readyLogLine": "^up$" },
          { "name": "second", "program": "sh", "arguments": ["start"], "files": { "start": "exec sleep 1000" }, "dependsOn": ["first"] },
        ]
        """);

    public async Task DisposeAsync()
    {
        // A topology is listed in this directory while it runs.
        if (Directory.Exists(Path.Combine(_root, $"armadillo.{Environment.UserName}")))
        {
            await RunAsync("stop");
        }

        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    [Needs("kill")]
    [Slow]
    public async Task Servers_can_be_started_listed_killed_and_stopped()
    {
        // As in a script that is interrupted later: Ctrl-C reaches all of its process group.
        var up = await RunAsync(Start("setsid", "--wait", "sh", "-c", "trap : INT; \"$0\" up \"$1\" --detach; code=$?; kill -INT 0; exit $code", ToolPath, Spec));
        Assert.Equal((0, ""), (up.ExitCode, up.Error));
        Assert.Contains("Page: http://127.0.0.1:", up.Output, StringComparison.Ordinal);

        Assert.Equal("warning\nerror", (await RunAsync("logs", "first", "--err")).Output.Trim());
        Assert.Equal("error", (await RunAsync("logs", "first", "--err", "--lines", "1")).Output.Trim());
        Assert.Equal(3, (await RunAsync("logs", "first")).Output.Trim().Split('\n').Length);
        var pid = GetPid("first", (await RunAsync("ps")).Output);
        Assert.Equal(0, (await RunAsync("kill", "first")).ExitCode);
        Assert.False(Directory.Exists($"/proc/{pid}"));
        Assert.Matches("first +Stopped", (await RunAsync("ps")).Output);
        var start = await RunAsync("start", "first");
        Assert.Equal((0, "Started first."), (start.ExitCode, start.Output.Trim()));
        Assert.Equal("Restarted first.", (await RunAsync("restart", "first")).Output.Trim());
        pid = GetPid("first", (await RunAsync("ps")).Output);
        Assert.True(Directory.Exists($"/proc/{pid}"));

        Assert.Equal(0, (await RunAsync("health")).ExitCode);
        using (var stop = Process.Start("kill", ["-STOP", pid]))
        {
            await stop.WaitForExitAsync();
        }

        var health = await RunAsync("health");
        Assert.Equal(ToolExitCodes.Unhealthy, health.ExitCode);
        Assert.Matches("first +UNHEALTHY +first is suspended from outside", health.Output);
        Assert.Matches("second +healthy", health.Output);
        Assert.Equal(0, (await RunAsync("health", "second")).ExitCode);

        var end = await RunAsync("stop");
        Assert.Equal(0, end.ExitCode);
        Assert.StartsWith("Stopped the topology ", end.Output, StringComparison.Ordinal);
        Assert.False(Directory.Exists($"/proc/{pid}"));
        Assert.StartsWith("Nothing is running.", (await RunAsync("ps")).Output, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task Servers_that_wait_for_a_test_run_are_listed_and_ended()
    {
        // A process and a socket take the place of the guardian, which ends when somebody connects and says nothing.
        // The process also ends with its standard input, so that a failure of this test does not leave it running.
        using var guardian = Process.Start(new ProcessStartInfo("cat") { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        var identity = $$"""{ "Pid": {{guardian.Id}}, "StartTicks": {{ProcessTable.GetStartTicks(guardian.Id)}} }""";

        // As release 28be4379 writes it, whose servers may still be waiting after an upgrade.
        var entry = $$"""
            {
              "Name": "shop", "ServerDescription": "PostgreSQL 17", "Project": "/shop", "Fixture": "Shop", "Directory": "{{_root}}",
              "Guardian": {{identity}}, "Until": "1970-01-01T00:00:00+00:00",
              "Servers": [{ "Name": "db", "Id": 1, "Process": {{identity}}, "Marker": "" }],
              "Ports": { "db": [{ "Key": "main", "Value": 5432 }] }, "Spec": {}, "Plan": {}
            }
            """;
        var path = Path.Combine(Directory.CreateDirectory(Path.Combine(_root, $"armadillo.{Environment.UserName}", "standby")).FullName, "shop");
        await File.WriteAllTextAsync(path + ".json", entry);
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint(path + ".sock"));
        socket.Listen();

        var list = (await RunAsync("ps")).Output;
        Assert.StartsWith("shop: PostgreSQL 17, waits until ", list, StringComparison.Ordinal);
        Assert.Equal($"{guardian.Id}", GetPid("db", list));
        Assert.Contains("except servers that wait for a test run. End them with: armadillo stop", (await RunAsync("logs", "db")).Error, StringComparison.Ordinal);

        var stop = RunAsync("stop");
        using (await socket.AcceptAsync())
        {
            guardian.Kill();
        }

        Assert.Equal(0, (await stop).ExitCode);
        Assert.False(File.Exists(path + ".json"));
    }

    [Fact]
    [Needs("kill")]
    public async Task Ctrl_C_stops_everything()
    {
        using var up = Start(ToolPath, "up", Spec);
        while (await up.StandardOutput.ReadLineAsync() is { } line && !line.StartsWith("Page: ", StringComparison.Ordinal))
        {
        }

        var pid = GetPid("second", (await RunAsync("ps")).Output);
        using (var interrupt = Process.Start("kill", ["-INT", $"{up.Id}"]))
        {
            await interrupt.WaitForExitAsync();
        }

        Assert.Contains("Stopped.", await up.StandardOutput.ReadToEndAsync(), StringComparison.Ordinal);
        await up.WaitForExitAsync();
        Assert.False(Directory.Exists($"/proc/{pid}"));
    }

    [Theory]
    [InlineData("is neither single, agency, cluster, mariadb, mongodb, postgres, rabbitmq or redis nor a file", "up", "nothing")]
    [InlineData("--dbservers is an option of: armadillo up cluster", "up", "redis", "--dbservers", "3")]
    [InlineData("--server is an option of: armadillo up single, agency or cluster", "up", "postgres", "--server", "emulator")]
    [InlineData("--coordinators: ", "up", "cluster", "--server", "emulator", "--coordinators", "many")]
    [InlineData("There is no arangod '/no/such'", "up", "single", "--server", "/no/such")]
    [InlineData("Nothing is running.", "logs", "first")]
    [InlineData("There is no file", "open", "/no/such.zip")]
    [InlineData("Required argument 'server' missing", "restart")]
    public async Task An_invalid_command_fails_with_an_explanation(string expected, params string[] arguments)
    {
        var result = await RunAsync(arguments);

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains(expected, result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_error_in_a_file_is_reported_with_its_line()
    {
        await File.WriteAllTextAsync(Spec, "{\n  \"progam\": \"sleep\"\n}");

        Assert.Contains("pair.json, line 2: ", (await RunAsync("up", Spec)).Error, StringComparison.Ordinal);
    }

    /// <summary>The tests of the installed package cover the kits whose servers take seconds to start.</summary>
    [Theory]
    [InlineData("redis", @"connectionString 127\.0\.0\.1:\d+,defaultDatabase=0")]
    [InlineData("single", @"user +root\s+password +[0-9a-f]{32}", "--server", "emulator")]
    [InlineData("agency", @"tokenFile +/.+/superuser\.jwt", "--server", "emulator")]
    [Needs("redis-server")]
    public async Task A_kit_says_how_to_connect(string word, string expected, params string[] options)
    {
        var up = await RunAsync(["up", word, "--detach", .. options]);

        Assert.Equal((0, ""), (up.ExitCode, up.Error));
        Assert.Matches(expected, up.Output);
        Assert.Contains("is not a command for these servers", (await RunAsync("db", "list")).Error, StringComparison.Ordinal);
    }

    [Fact]
    [Needs("postgres")]
    public async Task Databases_are_created_backed_up_restored_rebuilt_and_deleted()
    {
        var (migration, backup) = (Path.Combine(_root, "schema.sql"), Path.Combine(_root, "shop.dump"));
        await File.WriteAllTextAsync(migration, "CREATE TABLE orders (id integer); INSERT INTO orders VALUES (1)");
        var up = await RunAsync("up", "postgres", "--migrations", migration, "--detach");
        Assert.Equal((0, ""), (up.ExitCode, up.Error));
        Assert.Equal("1", await QueryAsync(GetUrl("url"), "SELECT count(*) FROM orders"));
        Assert.Equal("on", await QueryAsync(GetUrl("superuserUrl"), "SHOW is_superuser"));

        var address = (await RunAsync("db", "create", "shop")).Output.Trim();
        Assert.Contains("shop ", (await RunAsync("db", "list")).Output, StringComparison.Ordinal);
        await QueryAsync(address, "INSERT INTO orders VALUES (2)");
        Assert.Equal(0, (await RunAsync("db", "backup", "shop", backup)).ExitCode);
        await QueryAsync(address, "DELETE FROM orders");
        Assert.Equal(0, (await RunAsync("db", "restore", "shop", backup)).ExitCode);
        Assert.Equal("2", await QueryAsync(address, "SELECT count(*) FROM orders"));
        Assert.Equal("1", await QueryAsync((await RunAsync("db", "rebuild", "shop")).Output.Trim(), "SELECT count(*) FROM orders"));
        Assert.Equal(0, (await RunAsync("db", "delete", "shop")).ExitCode);
        Assert.Contains("No database is named 'shop'", (await RunAsync("db", "delete", "shop")).Error, StringComparison.Ordinal);

        string GetUrl(string name) => up.Output.Split('\n').First(line => line.Trim().StartsWith($"{name} ", StringComparison.Ordinal)).Trim().Split(' ')[^1];
        async Task<string> QueryAsync(string database, string sql) => (await RunAsync(Start("psql", database, "-Atc", sql))).Output.Trim();
    }

    [Theory]
    [InlineData("101", "TimeoutMultiplier")]
    [InlineData("slow", "slow")]
    public async Task A_wrong_setting_is_an_invalid_configuration(string value, string expected)
    {
        var variables = new Dictionary<string, string> { ["ARMADILLO_TIMEOUT_MULTIPLIER"] = value };

        var result = await RunAsync(Start(ToolPath, variables, "up", Spec));

        Assert.Equal(ToolExitCodes.InvalidConfiguration, result.ExitCode);
        Assert.Contains(expected, result.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task The_exit_code_tells_a_wrong_description_from_a_failed_start()
    {
        await File.WriteAllTextAsync(Spec, """{ "program": "no-such-program" }""");
        Assert.Equal(ToolExitCodes.InvalidConfiguration, (await RunAsync("up", Spec)).ExitCode);

        await File.WriteAllTextAsync(Spec, """{ "program": "sh", "arguments": ["-c", "exit 3"], "readyLogLine": "never" }""");
        Assert.Equal(ToolExitCodes.StartFailed, (await RunAsync("up", Spec)).ExitCode);

        // A kit has a type of its own for this error.
        var missing = await RunAsync(Start(ToolPath, new Dictionary<string, string> { ["ARMADILLO_ARANGOD"] = "/no/such" }, "up", "agency"));
        Assert.Equal(ToolExitCodes.InvalidConfiguration, missing.ExitCode);
        Assert.Contains("/no/such", missing.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_takes_its_settings_from_the_configuration()
    {
        using var up = Start(ToolPath, new Dictionary<string, string> { ["ARMADILLO_ARANGODB__CLUSTER__DB_SERVERS"] = "many" }, "up", "cluster", "--server", "emulator");

        var result = await RunAsync(up);

        Assert.Equal(ToolExitCodes.InvalidConfiguration, result.ExitCode);
        Assert.Contains("ARMADILLO_ARANGODB__CLUSTER__DB_SERVERS is 'many'", result.Error, StringComparison.Ordinal);
    }

    private static string GetPid(string server, string list) => list.Split('\n').Single(line => line.Trim().StartsWith(server, StringComparison.Ordinal)).Split("pid ")[1].Split(' ')[0];

    private static string ToolPath => Path.Combine(AppContext.BaseDirectory, "armadillo");

    private Process Start(string program, params string[] arguments) => Start(program, new Dictionary<string, string>(), arguments);

    private Process Start(string program, Dictionary<string, string> environment, params string[] arguments)
    {
        var startInfo = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true, Environment = { ["XDG_RUNTIME_DIR"] = _root } };
        foreach (var (name, value) in environment)
        {
            startInfo.Environment[name] = value;
        }

        return Process.Start(startInfo)!;
    }

    private Task<(int ExitCode, string Output, string Error)> RunAsync(params string[] arguments) => RunAsync(Start(ToolPath, arguments));

    private static async Task<(int ExitCode, string Output, string Error)> RunAsync(Process startedProcess)
    {
        using var process = startedProcess;
        var output = process.StandardOutput.ReadToEndAsync();
        var error = process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();
        return (process.ExitCode, await output, await error);
    }
}
