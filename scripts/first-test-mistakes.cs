// Mistakes that new users make, and a few tests that they write first. scripts/first-test.sh runs this file in a new project: the output
// must match the text after each "Says:", a regular expression, and say nothing about OwnTests.
using System.Text.Json.Nodes;
using Armadillo.Testing;
using Armadillo.Testing.ArangoDb;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace FailoverTests;

public sealed class OwnServer : SingleServerFixture;

public sealed class OwnTests(OwnServer own, ICrashReports crashes)
{
    [Fact]
    public async Task Documents_are_stored()
    {
        await own.Server.CreateCollectionAsync("orders");
        await own.Server.InsertAsync("orders", new JsonObject { ["item"] = "tea" });
    }

    [Fact]
    public async Task A_server_can_be_restarted() => await own.Server.RestartAsync();

    [Fact]
    public async Task A_suspended_server_is_resumed_after_the_test() => await own.Server.SuspendAsync();

    [Fact]
    public async Task A_crash_can_be_expected()
    {
        using var expected = crashes.Expect(own.Server);
        await own.Server.Instance.SignalAsync(ProcessSignal.Abort);
        await expected.WaitAsync();
    }

    [Fact]
    public async Task A_log_line_can_be_awaited()
    {
        var line = own.Server.Instance.NewLogLine("ready for business");
        await own.Server.RestartAsync();
        await own.Topology.WaitAsync(line, own.Server.Instance, TimeSpan.FromSeconds(30));
    }
}

// Says: The program 'redis-sevrer'
public sealed class WrongProgram() : ServerFixture("redis-sevrer", "--port", "{port}");

public sealed class WrongProgramTests(WrongProgram server)
{
    [Fact]
    public void Uses_it() => _ = server.Address;
}

// Says: exit code 3
// Says: no such file: settings.ini
public sealed class ExitsAtOnce() : ServerFixture("sh", "-c", "echo no such file: settings.ini; exit 3", "{port}");

public sealed class ExitsAtOnceTests(ExitsAtOnce server)
{
    [Fact]
    public void Uses_it() => _ = server.Address;
}

// Says: log.levle
public sealed class WrongOption : SingleServerFixture
{
    protected override SingleServerSpec Configure(SingleServerSpec spec) => spec with { Options = spec.Options.With("log.levle", "debug") };
}

public sealed class WrongOptionTests(WrongOption server)
{
    [Fact]
    public void Uses_it() => _ = server.Server;
}

// Says: Did you mean
public sealed class WrongSetting : SingleServerFixture
{
    protected override void ConfigureServices(IServiceCollection services) => services.AddArmadilloConfiguration(
        new ConfigurationBuilder().AddInMemoryCollection([new("TimeoutMultipler", "3")]).Build(), "appsettings.json");
}

public sealed class WrongSettingTests(WrongSetting server)
{
    [Fact]
    public void Uses_it() => _ = server.Server;
}

// Level 2 resets data, and then a database is no leftover.
public sealed class Healthy : SingleServerFixture
{
    protected override SingleServerSpec Configure(SingleServerSpec spec) => spec with { ResetData = false };
}

public sealed class HealthyTests(Healthy server)
{
    // Says: 2000 *m
    [Fact(Timeout = 2000)]
    public Task Never_ends() => Task.Delay(Timeout.Infinite);

    // Says: database forgotten
    [Fact]
    public async Task Leaves_a_database() =>
        await server.Server.SendAsync(HttpMethod.Post, "/_api/database", new JsonObject { ["name"] = "forgotten" });
}

// Level 2 starts fresh servers after a crash.
public sealed class Crashing : SingleServerFixture
{
    protected override void ConfigureServices(IServiceCollection services) =>
        services.Configure<TestOptions>(options => options.AfterCrash = CrashBehavior.FailFast);
}

// Says: crashed: killed by SIGABRT
// Says: ARMADILLO_TESTS__AFTER_CRASH=FreshTopology
public sealed class CrashingTests(Crashing server)
{
    [Fact]
    public async Task Kills_it_without_expecting_that() => await CrashAsync();

    [Fact]
    public async Task Kills_it_again() => await CrashAsync();

    private async Task CrashAsync()
    {
        await server.Server.Instance.SignalAsync(ProcessSignal.Abort);
        await server.Topology.WaitAsync(Condition.LogLine("never"), server.Server.Instance, TimeSpan.FromMinutes(5));
    }
}

public interface IClock;

// Says: HasUnknownServiceTests asks for IClock in its constructor
public sealed class HasUnknownServiceTests(Healthy server, IClock clock)
{
    [Fact]
    public void Uses_it() => _ = (server, clock);
}
