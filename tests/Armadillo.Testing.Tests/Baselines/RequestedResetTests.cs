using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing.Tests.Baselines;

/// <summary>Fixtures that code starts and resets itself.</summary>
[Slow]
public sealed class RequestedResetTests
{
    [Fact]
    public async Task Without_an_adapter_each_reset_returns_to_the_state_after_the_start()
    {
        await using var system = new FileSystem("true");
        await system.StartAsync();
        var topology = system.Topology;

        foreach (var name in new[] { "row", "schema", "row" })
        {
            system.Files.Write(name);
            await system["other"].KillAsync();
            await system.ResetAsync();

            Assert.Equal(["seed"], system.Files.Names);
            Assert.All(topology.Instances, instance => Assert.Equal(InstanceState.Running, instance.State));
        }

        // Earlier restarts are no reason for another one.
        var application = system["app"].ProcessId;
        await system.ResetAsync();
        Assert.Equal(application, system["app"].ProcessId);
    }

    [Fact]
    public async Task A_reset_that_cannot_reach_the_baseline_starts_fresh_servers()
    {
        await using var system = new FileSystem("true");
        await system.ResetAsync();
        var topology = system.Topology;
        system.Files.Write("fatal");

        await system.ResetAsync();
        system.Files.Write("row");
        await system.ResetAsync();

        Assert.NotSame(topology, system.Topology);
        Assert.Equal(["seed"], system.Files.Names);
    }

    [Fact]
    public async Task Fresh_servers_do_not_replace_a_captured_baseline()
    {
        await using var system = new FileSystem("true");
        await system.StartAsync();
        system.Files.Write("row-of-the-application");
        await system.CaptureBaselineAsync();
        system.Files.Write("row");
        await system.ResetAsync();
        Assert.Equal(["row-of-the-application", "seed"], system.Files.Names);

        system.Files.Write("fatal");
        var failure = await Assert.ThrowsAsync<TopologyUnusableException>(() => system.ResetAsync());

        Assert.EndsWith(
            "cannot be reset: the snapshot is gone. Fresh servers would lack what FileSystem.CaptureBaselineAsync has captured.",
            failure.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_fixture_that_its_first_use_has_started_has_no_baseline_to_return_to()
    {
        await using var system = new FileSystem("true");
        system.Files.Write("row");

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => system.ResetAsync());

        Assert.Contains("Call StartAsync or CaptureBaselineAsync", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task With_an_adapter_the_baseline_has_what_was_created_before_the_first_test()
    {
        await using var tests = new TestSeries<FileSystem>(() => new FileSystem("true"));
        await tests.Fixture.StartAsync();
        tests.Fixture.Files.Write("row-of-the-set-up");

        await tests.RunAsync(async () =>
        {
            tests.Fixture.Files.Write("schema");
            await tests.Fixture.ResetAsync();
            Assert.Equal(["row-of-the-set-up", "seed"], tests.Fixture.Files.Names);
            tests.Fixture.Files.Write("row");
        });
        tests.Fixture.Files.Write("row-between-tests");
        await tests.Fixture.ResetAsync();

        Assert.Equal(["row-of-the-set-up", "seed"], tests.Fixture.Files.Names);
    }

    [Fact]
    public async Task A_test_that_knows_only_an_address_resets_what_earlier_ones_have_left()
    {
        await using var tests = new TestSeries<FileSystem>(() => new FileSystem("true"));
        await tests.Fixture.StartAsync();
        var files = tests.Fixture.Files;
        await tests.RunAsync(() => Task.Run(() => files.Write("row")), arguments: []);

        var (_, problems) = await tests.TryRunAsync(
            async () =>
            {
                await tests.Fixture.ResetAsync();
                Assert.Equal(["seed"], files.Names);
            },
            arguments: []);

        Assert.Empty(problems);
    }

    [Fact]
    public async Task A_test_can_start_a_fixture_and_capture_its_baseline()
    {
        await using var tests = new TestSeries<FileSystem>(() => new FileSystem("true"));

        await tests.RunAsync(
            async () =>
            {
                await tests.Fixture.StartAsync();
                tests.Fixture.Files.Write("row-of-the-application");
                await tests.Fixture.CaptureBaselineAsync();
                tests.Fixture.Files.Write("row");
            },
            arguments: []);

        Assert.Equal(["row-of-the-application", "seed"], tests.Fixture.Files.Names);
    }

    [Fact]
    public async Task A_spec_that_the_fixture_would_ignore_is_an_error()
    {
        await using var system = new FileSystem { InitialSpec = new SystemSpec() };

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => system.StartAsync());

        Assert.StartsWith("InitialSpec has no effect on FileSystem", failure.Message, StringComparison.Ordinal);
    }
}
