using Armadillo.Testing.Logs;
using Armadillo.Testing.Tests.Processes;
using Armadillo.Testing.Tests.Time;

namespace Armadillo.Testing.Tests.Logs;

/// <summary>Reads log files that the server writes itself. nginx reopens them when it gets a signal.</summary>
public sealed class LogFilesTests
{
    [Fact]
    public async Task Many_files_are_read_once_each()
    {
        await using var container = new TestServiceContainer();
        await using var topology = await container.Starter.StartAsync(Shells.Topology(
            Shells.Shell("many", "for n in $(seq 20); do echo line $n > $n.log; done; exec sleep 1000") with
            {
                LogFiles = ["*.log"],
            }));
        var many = topology["many"];
        await Workbench.WaitUntilAsync(() => CountLines() >= 20, "lines are missing");

        // Only a later look at all files can find this one.
        await File.WriteAllTextAsync(Path.Combine(many.Directories.Root, "last.log"), "last\n");
        await topology.WaitAsync(Condition.LogLine("^last$"), many, TimeSpan.FromMinutes(2));

        Assert.Equal(20, CountLines());

        int CountLines() => many.Log.Tail(1000).Count(line => line.Text.StartsWith("line ", StringComparison.Ordinal));
    }

    [Fact]
    public void Everything_written_so_far_is_copied_at_once()
    {
        var directory = Directory.CreateTempSubdirectory("armadillo-logs-").FullName;
        var target = Path.Combine(directory, "stdout.log");
        using (var relay = new LogFileRelay([Path.Combine(directory, "own.log")], target, new ManualTime()))
        {
            File.WriteAllText(Path.Combine(directory, "own.log"), string.Concat(Enumerable.Range(0, 30_000).Select(number => $"line {number}\n")));

            relay.Copy();

            Assert.Equal("line 29999", File.ReadLines(target).Last());
        }

        Directory.Delete(directory, recursive: true);
    }

    [Fact]
    [Needs("nginx")]
    public async Task Lines_of_rotated_files_are_read_once_and_in_order()
    {
        await using var container = new TestServiceContainer();
        await using var topology = await container.Starter.StartAsync(new ServerSpec("nginx", "-p", "{directory}", "-c", "{directory}/nginx.conf", "-e", "stderr")
        {
            Files = new Dictionary<string, string>
            {
                ["nginx.conf"] = """
                    daemon off;
                    pid nginx.pid;
                    events { }
                    http {
                        access_log {data}/access.log;
                        client_body_temp_path {temp}; proxy_temp_path {temp}; fastcgi_temp_path {temp}; uwsgi_temp_path {temp}; scgi_temp_path {temp};
                        server { listen 127.0.0.1:{port}; location / { return 200; } }
                    }
                    """,
            },
            LogFiles = ["{data}/access.log"],
        });
        var nginx = topology.Instances[0];
        var file = Path.Combine(nginx.Directories.Data, "access.log");

        await RequestAsync("/before");
        File.Move(file, file + ".1");
        await RequestAsync("/moved");
        await nginx.SignalAsync(new ProcessSignal(10));
        await Workbench.WaitUntilAsync(() => File.Exists(file), "nginx did not reopen its log");

        await RequestAsync("/reopened");
        await topology.StopAsync();

        Assert.Equal(["/before", "/moved", "/reopened"], nginx.Log.Tail(100).Where(line => line.Text.Contains("\"GET ", StringComparison.Ordinal)).Select(line => line.Text.Split(' ')[6]));

        async Task RequestAsync(string path)
        {
            var line = topology.WaitAsync(Condition.LogLine($"GET {path} "), nginx, TimeSpan.FromSeconds(30));
            using var client = new HttpClient();
            _ = await client.GetStringAsync(new Uri($"http://127.0.0.1:{nginx.Endpoint!.Port}{path}"));
            await line;
        }
    }
}
