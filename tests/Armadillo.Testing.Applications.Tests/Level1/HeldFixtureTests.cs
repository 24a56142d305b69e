using Armadillo.Testing.Adapters;
using Armadillo.Testing.Redis;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;

namespace Armadillo.Testing.Applications.Tests.Level1;

/// <summary>The inference finds a fixture in a field of a class fixture.</summary>
public sealed class HeldFixtureTests
{
    [Fact]
    public async Task The_adapter_does_not_start_an_application_that_starts_on_first_use()
    {
        await using var tests = Series.AtLevel1(() => new RedisFixture());
        await using var copied = new CopiedFactory(tests.Fixture);
        await using var plain = new Factory(tests.Fixture);

        await tests.RunAsync(() => Task.CompletedTask, [copied]);
        await Assert.ThrowsAnyAsync<Exception>(() => tests.RunAsync(() => Task.CompletedTask, [plain]));

        Assert.Equal((0, 1), (copied.StartCount, plain.StartCount));
    }

    [Fact]
    public async Task A_class_can_ask_for_the_services_of_a_fixture_that_another_one_holds()
    {
        await using var tests = Series.AtLevel1(() => new Sleeper());
        var holder = new Holder(tests.Fixture);
        var faults = holder.Server.Topology.Faults;

        await tests.RunAsync(
            () => Task.Run(() => Assert.Same(faults, TestScope.Find(tests.Run)!.Resolve(typeof(IFaults)))),
            [holder],
            typeof(Tuple<Holder, IFaults>));
    }

    /// <summary>Without a connection string, its application cannot start.</summary>
    private class Factory(RedisFixture cache) : WebApplicationFactory<Program>
    {
        public RedisFixture Cache { get; } = cache;

        public int StartCount { get; private set; }

        protected override void ConfigureWebHost(IWebHostBuilder builder) => StartCount++;
    }

    [StartOnFirstUse]
    private sealed class CopiedFactory(RedisFixture cache) : Factory(cache);

    private sealed record Holder(Sleeper Server);

    private sealed class Sleeper() : ServerFixture("sleep", "1000");
}
