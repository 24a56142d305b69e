using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Scenarios;
using NUnit.Framework.Interfaces;

namespace Armadillo.Testing.NUnit.Scenarios.Around;

public sealed class ServerOfTheNamespace : ScenarioServer;

/// <summary>A fixture for a namespace, which NUnit supports without this library.</summary>
[SetUpFixture]
public sealed class NamespaceSetUp
{
    public static ServerOfTheNamespace Server { get; } = new();

    [OneTimeSetUp]
    public Task StartAsync() => Server.StartAsync();

    [OneTimeTearDown]
    public Task StopAsync() => Server.StopAsync();
}

/// <summary>An ordinary class with a custom action. Cleanup applies to it as well.</summary>
[TestFixture]
[OwnAction]
public sealed class Plain
{
    [Test]
    public async Task A_leaves_a_failure_point_set_without_the_library() =>
        await NamespaceSetUp.Server.Server.SendAsync(HttpMethod.Put, "/_admin/debug/failat/RocksDBCollection::removeFail1Always");

    [Test]
    public async Task B_sees_none()
    {
        using var lines = NamespaceSetUp.Server.ForwardTo(TestContext.Out.WriteLine);
        await TestContext.Out.WriteLineAsync($"process {NamespaceSetUp.Server.Server.Instance.LastProcess}");
        Check.Empty(await NamespaceSetUp.Server.FailurePoints.ListAsync(NamespaceSetUp.Server.Server));
        await NamespaceSetUp.Server.Server.SuspendAsync();
        await NamespaceSetUp.Server.Server.ResumeAsync();
    }
}

/// <summary>Gets the fixture of its namespace.</summary>
[TopologyTests]
public sealed class Given(ServerOfTheNamespace fixture, IFailurePoints failurePoints)
{
    [Test]
    public async Task The_fixture_of_the_namespace()
    {
        await TestContext.Out.WriteLineAsync($"process {fixture.Server.Instance.LastProcess}");
        Check.True(fixture == NamespaceSetUp.Server && await failurePoints.AreAvailableAsync());
    }
}

/// <summary>A class that gets its fixture from a source, and starts it itself.</summary>
[TestFixtureSource(nameof(Servers))]
[FixtureLifeCycle(LifeCycle.SingleInstance)]
public sealed class FromSource(ServerOfTheClass fixture)
{
    public static IEnumerable<TestFixtureData> Servers => [new TestFixtureData(new ServerOfTheClass()).SetArgDisplayNames("emulated")];

    [OneTimeSetUp]
    public Task StartAsync() => fixture.StartAsync();

    [OneTimeTearDown]
    public Task StopAsync() => fixture.StopAsync();

    [Test]
    public async Task A_leaves_it_suspended() => await fixture.Server.SuspendAsync();

    [Test]
    public async Task B_finds_it_running() => await fixture.Server.GetAsync("/_api/version");
}

public sealed class ServerOfTheClass : ScenarioServer;

[AttributeUsage(AttributeTargets.Class)]
public sealed class OwnActionAttribute : Attribute, ITestAction
{
    public ActionTargets Targets => ActionTargets.Test;

    public void BeforeTest(ITest test) => TestContext.Out.WriteLine("the user's own action runs");

    public void AfterTest(ITest test) => TestContext.Out.WriteLine("the user's own action has run");
}
