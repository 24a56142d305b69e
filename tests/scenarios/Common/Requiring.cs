using Armadillo.Testing.ArangoDb;

namespace Armadillo.Testing.Scenarios;

public sealed class RequiredServer : ScenarioServer;

/// <summary>Has no failure points, like the official image.</summary>
public sealed class ReleaseBuild : ScenarioServer
{
    protected override SingleServerSpec Configure(SingleServerSpec spec) =>
        base.Configure(spec) with { Options = StartupOptions.None.With("emulator.failure-tests", "false") };
}

/// <summary>Tests that need failure points, and do not say so.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class OnReleaseBuild(ReleaseBuild fixture)
{
    [Test]
    public async Task Sets_a_failure_point() => await fixture.FailurePoints.SetAsync(fixture.Server, "queueFull");

    [Test]
    public async Task Fails_and_clears_all_points()
    {
        try
        {
            Check.True(false, "on purpose");
        }
        finally
        {
            await fixture.FailurePoints.ClearAsync();
        }
    }

    [Test]
    public async Task Catches_the_exception()
    {
        try
        {
            await fixture.FailurePoints.SetAsync(fixture.Server, "queueFull");
            Check.True(false, "no exception");
        }
        catch (FailurePointException e)
        {
            Check.True(e.Message.Contains("emulator.failure-tests", StringComparison.Ordinal));
        }
    }
}

/// <summary>Cannot start.</summary>
public sealed class MissingServer() : ServerFixture("a-server-that-nobody-has");

#if TOPOLOGY_TESTS
[TopologyTests]
#endif
[RequiresTool("a-server-that-nobody-has")]
public sealed partial class WithoutServer(MissingServer fixture)
{
    [Test]
    public void Is_skipped() => Check.True(fixture is null);
}

/// <summary>Tests with requirements.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class Requiring(RequiredServer fixture)
{
    [Test]
    [RequiresTool("a-tool-that-nobody-has")]
    public void Needs_a_tool() => Check.True(fixture is null);

    [Test]
    [RequiresVersion("99.1")]
    public void Needs_a_later_version() => Check.True(fixture is null);

    [Test]
    [RequiresVersion("3.11", Below = "3.12")]
    public void Needs_an_earlier_version() => Check.True(fixture is null);

    [Test]
    [RequiresServers(DbServers = 3)]
    public void Needs_a_larger_cluster() => Check.True(fixture is null);

    [Test]
    [RequiresSanitizer("tsan")]
    public void Needs_a_sanitizer() => Check.True(fixture is null);

    [Test]
    [RequiresTool("sh")]
    [RequiresVersion("3.12.0", Below = "4.0")]
    [RequiresFailurePoints]
    public void Has_what_it_needs() => Check.True(fixture is not null);

    [Test]
    public void Skips_itself() => throw new TestSkippedException("not today");
}
