using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Armadillo.Testing;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;


namespace ClusterTour.Tests;

public sealed partial class TourTests
{
    [Fact]
    public async Task It_shows_every_step_and_leaves_nothing_behind()
    {
        await using var tour = new RunningTour("--pause", "10");
        await tour.WaitForLineAsync("Pausing for 10 s.");
        var instances = tour.Instances;
        Assert.Equal(8, instances.Count);
        Assert.All(instances, instance => Assert.NotNull(instance.Value));
        await AssertAllServersAnswerAsync(tour);

        Assert.Equal(0, await tour.WaitForExitAsync());

        Assert.Equal("", await tour.Error);
        AssertInOrder(
            tour.Lines,
            "Starting 3 agents, 3 dbservers and 2 coordinators on the arangod emulator",
            "Ready after",
            "Ask any of them: curl",
            "Killing dbserver-1 and waiting until the supervision calls it FAILED.",
            "Restarting dbserver-1",
            "Stopping the agency's leader",
            "The new leader is agent-",
            "Pausing",
            "Stopping: coordinators and dbservers, then agents.",
            "Timeline:",
            "topology running",
            "fault: kill",
            "topology stopped",
            "All instances ended cleanly.",
            "Nothing is left behind.");

        // A separate thread prints the events, so they may appear slightly after the text that follows them.
        AssertInOrder(
            tour.Lines,
            "agents leads and all name it",
            "every server GOOD and SERVING",
            "cluster health shows dbserver-1 FAILED",
            "cluster health shows dbserver-1 GOOD");
        AssertTimelineIsInOrder(tour.Lines);
        Assert.All(instances.Values, instance => Assert.False(RunningProcess.IsRunning(instance!.Value), $"{instance}"));
        Assert.Empty(Directory.EnumerateFileSystemEntries(tour.Root));
    }

    [Fact]
    public async Task A_crash_ends_the_tour_with_the_crash_report()
    {
        await using var tour = new RunningTour("--pause", "300", "--agents", "1", "--dbservers", "2");
        await tour.WaitForLineAsync("Killing dbserver-1");
        var instances = GetRunningInstances(tour);

        RunningProcess.Signal(instances["coordinator-2"], RunningProcess.SigKill);

        Assert.Equal(1, await tour.WaitForExitAsync(TimeSpan.FromMinutes(2)));
        var error = await tour.Error;
        Assert.Contains("coordinator-2 (pid ", error, StringComparison.Ordinal);
        Assert.Contains("crashed: killed by SIGKILL", error, StringComparison.Ordinal);
        Assert.Matches(@"last log lines:\s+\| \S+", error);
        Assert.DoesNotContain("   at ", error, StringComparison.Ordinal);
        Assert.All(instances.Values, instance => Assert.False(RunningProcess.IsRunning(instance), instance.ToString()));

        // The directory that the message names exists.
        Assert.True(Directory.Exists(KeptDirectory().Match(error).Groups[1].Value), error);
    }

    [Fact]
    public async Task An_interrupt_stops_everything_in_order_and_exits_with_130()
    {
        await using var tour = new RunningTour("--pause", "300", "--agents", "1", "--dbservers", "2", "--coordinators", "1");
        await tour.WaitForLineAsync("Killing dbserver-1");
        await tour.WaitForLineAsync("Stopping -> Stopped");
        var instances = GetRunningInstances(tour);
        // The killed one may have been started again by now.
        Assert.InRange(instances.Count, 3, 4);

        RunningProcess.Signal(tour.Identity, RunningProcess.Interrupt);

        Assert.Equal(130, await tour.WaitForExitAsync());
        Assert.Contains("Interrupted; everything has been stopped.", await tour.Error, StringComparison.Ordinal);
        Assert.All(instances.Values, instance => Assert.False(RunningProcess.IsRunning(instance), instance.ToString()));
        Assert.Empty(Directory.EnumerateFileSystemEntries(tour.Root));
    }

    [Fact]
    public async Task An_interrupt_during_the_start_leaves_nothing_running()
    {
        // Holds each server, so that the start cannot end before the interrupt.
        await using var tour = new RunningTour(new Dictionary<string, string> { ["ARMADILLO_PAUSE_FOR_DEBUGGER"] = "BeforeStart" });
        await tour.WaitForLineAsync("launched, pid");

        RunningProcess.Signal(tour.Identity, RunningProcess.Interrupt);

        Assert.Equal(130, await tour.WaitForExitAsync());
        Assert.All(tour.Instances.Values, Assert.Null);
        var kept = KeptDirectory().Match(await tour.Error).Groups[1].Value;
        Assert.True(File.Exists(Path.Combine(kept, "events.jsonl")), await tour.Error);
    }

    [Theory]
    [InlineData(1, "Agents is 2; it must be an odd number", "--agents", "2")]
    [InlineData(1, "'/nope' of agent-1", "--arangod", "/nope")]
    [InlineData(2, "'--nonsense' is not an option. Try --help.", "--nonsense")]
    [InlineData(2, "The option --pause is 'soon'; it must be a whole number", "--pause", "soon")]
    [InlineData(2, "The option --agents needs a value. Try --help.", "--agents")]
    public async Task An_invalid_command_line_is_reported_on_one_screen(int code, string message, params string[] arguments)
    {
        await using var tour = new RunningTour(arguments);

        Assert.Equal(code, await tour.WaitForExitAsync());

        var error = await tour.Error;
        Assert.Contains(message, error, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", error, StringComparison.Ordinal);
        Assert.DoesNotContain("Unhandled", error, StringComparison.Ordinal);
        Assert.InRange(error.Split('\n').Length, 1, 24);
        Assert.Empty(Directory.EnumerateFileSystemEntries(tour.Root));
    }

    [Fact]
    public async Task Help_lists_every_option_and_starts_nothing()
    {
        await using var tour = new RunningTour("--help");

        Assert.Equal(0, await tour.WaitForExitAsync());

        foreach (var option in new[] { "--arangod", "--agents", "--dbservers", "--coordinators", "--root", "--keep", "--pause", "--plain", "--help" })
        {
            Assert.Contains(tour.Lines, l => l.StartsWith($"  {option} ", StringComparison.Ordinal));
        }

        Assert.Empty(tour.Instances);
    }

    private static Dictionary<string, ProcessIdentity> GetRunningInstances(RunningTour tour) =>
        tour.Instances.Where(instance => instance.Value is not null).ToDictionary(instance => instance.Key, instance => instance.Value!.Value);

    private static async Task AssertAllServersAnswerAsync(RunningTour tour)
    {
        var directory = Directory.EnumerateDirectories(tour.Root).Single();
        var token = await File.ReadAllTextAsync(Path.Combine(directory, "superuser.jwt"));
        var endpoints = tour.Instances.Values.Select(instance => Endpoint().Match(File.ReadAllText($"/proc/{instance!.Value.Pid}/cmdline")).Groups[1].Value).ToList();
        Assert.Equal(8, endpoints.Distinct().Count());
        using var client = LoopbackHttp.CreateClient();
        foreach (var endpoint in endpoints)
        {
            foreach (var path in new[] { "/_api/version", "/_admin/status" })
            {
                using var request = new HttpRequestMessage(HttpMethod.Get, new Uri($"http://{endpoint}{path}"));
                request.Headers.Authorization = new("bearer", token);
                using var answer = await client.SendAsync(request);
                Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
                Assert.Contains("\"server\":\"arango\"", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
            }
        }
    }

    private static void AssertInOrder(IReadOnlyList<string> lines, params string[] texts)
    {
        var at = -1;
        foreach (var text in texts)
        {
            var found = lines.Skip(at + 1).TakeWhile(l => !l.Contains(text, StringComparison.Ordinal)).Count() + at + 1;
            Assert.True(found < lines.Count, $"'{text}' is not below line {at + 1} of:\n{string.Join('\n', lines)}");
            at = found;
        }
    }

    private static void AssertTimelineIsInOrder(IReadOnlyList<string> lines)
    {
        var times = lines.SkipWhile(l => l != "Timeline:").Select(l => Seconds().Match(l)).Where(m => m.Success)
            .Select(m => double.Parse(m.Groups[1].Value, CultureInfo.InvariantCulture)).ToList();
        Assert.True(times.Count > 50, $"{times.Count} events");
        Assert.Equal(times.Order(), times);
    }

    [GeneratedRegex(@"--server\.endpoint=tcp://([0-9.:]+)")]
    private static partial Regex Endpoint();

    [GeneratedRegex(@"^ +(\d+\.\d+) s  ")]
    private static partial Regex Seconds();

    [GeneratedRegex(@"(?:kept|artifacts): +(\S+)")]
    private static partial Regex KeptDirectory();
}
