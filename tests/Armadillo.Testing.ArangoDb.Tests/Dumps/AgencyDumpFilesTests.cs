using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Events;

namespace Armadillo.Testing.ArangoDb.Tests.Dumps;

public sealed class AgencyDumpFilesTests : IAsyncLifetime
{
    private readonly Lab _lab = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Fact]
    [Slow]
    public async Task The_state_of_each_agent_is_saved_at_a_crash_and_before_the_stop()
    {
        var arango = await _lab.Starter.StartAsync(Lab.Agency);
        await arango.Agency.SetAsync("testing/key", "found");
        var leader = await arango.Agency.WaitForLeaderAsync();
        var directory = arango.Topology.Workspace.Directory;
        await arango.Topology.WaitAsync(
            Condition.When("every agent has committed the write", async (_, token) =>
            {
                var stores = await Task.WhenAll(arango.Agents.Select(a => a.GetAsync("/_api/agency/state", token)));
                return (stores.All(s => AgencyDump.FromJson(s)["testing/key"] is not null), "some have not");
            }),
            TimeSpan.FromMinutes(1));

        await leader.Instance.SignalAsync(ProcessSignal.Kill);
        var crash = await Assert.ThrowsAsync<InstanceCrashedException>(() => arango.Agency.WaitForAsync("testing/other", value => value is not null));

        // The files are written in the background, which stopping the agents would interrupt.
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        var crashDirectory = Directory.CreateDirectory(Path.Combine(directory, "agency-at-crash"));
        while (crashDirectory.GetFiles().Count(file => file.Length > 0) < 4)
        {
            await Task.Delay(20, limit.Token);
        }

        await arango.DisposeAsync();

        Assert.Contains($"state of the agency in {directory}/agency-at-crash", crash.Report.ToText(int.MaxValue), StringComparison.Ordinal);
        var others = arango.Agents.Where(a => a != leader).Select(a => a.Name).Order();
        foreach (var folder in new[] { "agency-at-crash", "agency-at-stop" })
        {
            var states = Directory.GetFiles(Path.Combine(directory, folder), "*-state.json").Order().ToList();
            Assert.Equal(others.Select(name => $"{name}-state.json"), states.Select(Path.GetFileName));
            Assert.All(states, path => Assert.Equal("found", AgencyDump.Parse(File.ReadAllText(path))["testing/key"]?.ToString()));
            Assert.Equal(2, Directory.GetFiles(Path.Combine(directory, folder), "*-config.json").Length);
        }
    }

    [Fact]
    public async Task A_clean_run_leaves_no_files()
    {
        var arango = await _lab.Starter.StartAsync(Lab.Agency with { Agents = 1 });

        await arango.DisposeAsync();

        Assert.Empty(Directory.EnumerateFileSystemEntries(_lab.Root));
    }

    [Fact]
    public async Task A_dump_shows_what_a_test_wrote_and_what_has_changed()
    {
        await using var arango = await _lab.Starter.StartAsync(Lab.Agency with { Agents = 1 });
        var before = await arango.Agency.DumpAsync();
        await arango.Agency.SetAsync("testing/before", 1);

        // A fixture appends these events before and after each test.
        arango.Events.Append(new TestStarted { Test = "writes" });
        await arango.Agency.WaitForAsync(AgencyLogEntry.MarksPath, marks => marks?.AsArray().Count == 1);
        await arango.Agency.SetAsync("testing/during", 1);
        arango.Events.Append(new TestEnded("Passed") { Test = "writes" });
        await arango.Agency.WaitForAsync(AgencyLogEntry.MarksPath, marks => marks?.AsArray().Count == 2);
        await arango.Agency.SetAsync("testing/after", 1);

        var dump = await arango.Agency.DumpAsync();
        Assert.Equal(["/testing/during"], dump.GetTestLog("writes").SelectMany(entry => entry.Operations).Select(operation => operation.Key));
        Assert.Empty(dump.GetTestLog("another test"));
        Assert.Contains("""testing: {"after":1,"before":1,"during":1}""", before.CompareWith(dump).ToString(), StringComparison.Ordinal);
    }
}
