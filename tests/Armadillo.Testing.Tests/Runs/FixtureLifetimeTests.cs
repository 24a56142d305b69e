using System.Diagnostics;
using System.Reflection;
using Armadillo.Testing.Events;
using Armadillo.Testing.Tests.Isolation;
using Armadillo.Testing.Tests.Processes;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Runs;

public sealed class FixtureLifetimeTests : ShellRunTestBase
{
    [Fact]
    public async Task Disposing_a_fixture_ends_its_start()
    {
        var launched = Path.Combine(Root, "launched");
        var neverReady = Shell("slow", $"touch {launched}; exec sleep 1000") with { Readiness = Condition.LogLine("never") };
        var fixture = CreateFixture(neverReady);
        var start = fixture.StartAsync();
        await Workbench.WaitUntilAsync(() => File.Exists(launched), "the server was not launched");

        await fixture.StopAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => start);
    }

    [Fact]
    public async Task A_reset_that_needs_fresh_servers_names_its_own_reason()
    {
        var fixture = CreateFixture(Shell("kept", "exec sleep 1000"), Shell("removed", "exec sleep 1000"));

        var problems = await RunTestAsync<object>([fixture], async () =>
        {
            fixture.Topology.Events.Append(new Note("the next test gets a fresh topology: an earlier event"));
            await fixture.Topology.RemoveInstanceAsync(fixture.Topology["removed"]);
            await fixture.ResetAsync();
        });

        Assert.Matches("cannot be reset: after [^:]+: removed was removed[.]", Assert.Single(problems).Message);
    }

    [Fact]
    public void What_a_debugger_shows_of_a_fixture_starts_nothing()
    {
        var fixture = CreateFixture("watched");
        var proxy = typeof(ShellFixture).BaseType!.GetCustomAttribute<DebuggerTypeProxyAttribute>()!.ProxyTypeName;
        var view = Activator.CreateInstance(Type.GetType(proxy)!.MakeGenericType(typeof(ShellSpec)), fixture)!;

        var values = view.GetType().GetProperties().Select(property => property.GetValue(view)?.ToString()).ToList();

        Assert.Equal(["Created", null], values);
        Assert.Empty(Directory.GetFileSystemEntries(Root));
    }
}
