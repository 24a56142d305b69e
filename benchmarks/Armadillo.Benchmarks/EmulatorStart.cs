using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Misbehaver;

namespace Armadillo.Benchmarks;

/// <summary>
/// Time from the spawn of an emulated server to its first answer with status 200, polled every millisecond, and its resident memory then. Each
/// role in turn, compared with the portable program and a minimal .NET web server. Agents are started before dbservers, and
/// dbservers before the coordinator.
/// </summary>
internal sealed class EmulatorStart : IDisposable
{
    private const int Rounds = 15;
    private readonly HttpClient _http = LoopbackHttp.CreateClient();

    public static async Task RunAsync()
    {
        using var start = new EmulatorStart();
        await using var services = new BenchmarkServices();
        await start.MeasureRolesAsync(services);
    }

    public void Dispose() => _http.Dispose();

    private static TopologySpec Cluster(int agents, int dbServers, int coordinators) => new ClusterSpec
    {
        Arangod = Arangod.Emulator(),
        Authentication = false,
        Agents = agents,
        DbServers = dbServers,
        Coordinators = coordinators,
    }.ToTopologySpec();

    private static TopologySpec Single() => new SingleServerSpec { Arangod = Arangod.Emulator(), Authentication = false }.ToTopologySpec();

    /// <summary>The same server run by dotnet.</summary>
    private static InstancePlan Portable(InstancePlan plan) => plan with
    {
        Program = "/usr/bin/env",
        Arguments = ["dotnet", Path.Combine(AppContext.BaseDirectory, "arangod-emulator", "arangod-emulator.dll"), .. plan.Arguments],
    };

    private static long ResidentBytes(Process process)
    {
        var line = File.ReadLines($"/proc/{process.Id}/status").First(l => l.StartsWith("VmRSS", StringComparison.Ordinal));
        return long.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture) * 1024;
    }

    private async Task MeasureRolesAsync(BenchmarkServices services)
    {
        string[] names = ["single server", "agent", "dbserver", "coordinator", "single server, portable program", "bare web server"];
        var times = names.Select(name => new Series(name)).ToArray();
        var memory = names.Select(_ => new List<long>()).ToArray();
        for (var round = -2; round < Rounds; round++)
        {
            using var single = await services.Starter.PlanAsync(Single());
            using var cluster = await services.Starter.PlanAsync(Cluster(1, 2, 1));
            var instances = cluster.Instances;
            await using var processes = new Processes();
            (int Of, Func<Task<(TimeSpan, long)>> Start)[] starts =
            [
                (0, () => StartAsync(single.Instances[0], processes)),
                (1, () => StartAsync(instances[0], processes)),
                (2, () => StartAsync(instances[1], processes)),
                (2, () => StartAsync(instances[2], processes)),
                (3, () => StartAsync(instances[3], processes)),
                (4, () => StartAsync(Portable(single.Instances[0]), processes)),
                (5, () => StartBareAsync(single.Instances[0], processes)),
            ];
            foreach (var (index, start) in starts)
            {
                var (time, bytes) = await start();
                if (index is 0 or 4)
                {
                    // The next server uses the same port.
                    processes.EndLast();
                }

                if (round >= 0)
                {
                    times[index].Add(time);
                    memory[index].Add(bytes);
                }
            }
        }

        Series.Print(times);
        foreach (var (name, bytes) in names.Zip(memory))
        {
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{name,-34} resident {bytes.Order().ElementAt(bytes.Count / 2) / 1e6:F1} MB"));
        }
    }

    private async Task<(TimeSpan Time, long Bytes)> StartAsync(InstancePlan plan, Processes processes)
    {
        var begin = Stopwatch.GetTimestamp();
        var process = processes.Add(PlainProcess.Start(plan));
        return await FirstAnswerAsync(process, new Uri(plan.Endpoint!, "/_api/version"), begin);
    }

    private async Task<(TimeSpan Time, long Bytes)> StartBareAsync(InstancePlan plan, Processes processes)
    {
        var begin = Stopwatch.GetTimestamp();
        var process = processes.Add(Process.Start(new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, "bare-server"), [plan.Endpoint!.ToString()]))!);
        return await FirstAnswerAsync(process, plan.Endpoint, begin);
    }

    private async Task<(TimeSpan Time, long Bytes)> FirstAnswerAsync(Process process, Uri url, long begin)
    {
        while (true)
        {
            try
            {
                using var answer = await _http.GetAsync(url);
                if (answer.IsSuccessStatusCode)
                {
                    return (Stopwatch.GetElapsedTime(begin), ResidentBytes(process));
                }
            }
            catch (HttpRequestException) when (!process.HasExited)
            {
                // It does not listen yet.
            }

            await Task.Delay(1);
        }
    }

    private sealed class Processes : IAsyncDisposable
    {
        private readonly List<Process> _all = [];

        public Process Add(Process process)
        {
            lock (_all)
            {
                _all.Add(process);
            }

            return process;
        }

        public void EndLast()
        {
            PlainProcess.End(_all[^1]);
            _all.RemoveAt(_all.Count - 1);
        }

        public ValueTask DisposeAsync()
        {
            _all.ForEach(PlainProcess.End);
            return ValueTask.CompletedTask;
        }
    }
}
