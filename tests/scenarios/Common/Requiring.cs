using Armadillo.Testing.ArangoDb;

namespace Armadillo.Testing.Scenarios;

public sealed class RequiredServer : ScenarioServer;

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
