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

/// <summary>Installs a tool when it starts.</summary>
public sealed class InstallingServer : ScenarioServer
{
    public const string Tool = "a-tool-of-the-fixture";

    private static readonly Lock _pathLock = new();

    /// <summary>Creates an executable in a directory of its own, and adds that to PATH.</summary>
    public static void Install(string name)
    {
        var directory = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "installed-tools", name)).FullName;
        var tool = Path.Combine(directory, name);
        if (!File.Exists(tool))
        {
            File.CreateSymbolicLink(tool, "/bin/sh");
        }

        lock (_pathLock)
        {
            Environment.SetEnvironmentVariable("PATH", $"{Environment.GetEnvironmentVariable("PATH")}{Path.PathSeparator}{directory}");
        }
    }

    protected override Task OnStartedAsync(CancellationToken cancellationToken)
    {
        Install(Tool);
        return Task.CompletedTask;
    }
}

#if TOPOLOGY_TESTS
[TopologyTests]
#endif
[RequiresTool(InstallingServer.Tool)]
public sealed partial class WithInstalledTool(InstallingServer fixture)
{
    [Test]
    public void Runs() => Check.True(fixture is not null);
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
