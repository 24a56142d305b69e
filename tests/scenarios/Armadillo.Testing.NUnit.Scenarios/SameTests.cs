using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Scenarios;

namespace Armadillo.Testing.NUnit.Scenarios;

/// <summary>Tests that run on several topologies: once for each type argument.</summary>
[TopologyTests(typeof(PairedServer))]
[TopologyTests(typeof(PairedCluster))]
public sealed class SameTests<TFixture>(TestDatabase database, ITestRun run)
{
    [Test]
    public async Task Creates_a_collection()
    {
        var answer = await database.HttpClient.PostAsync("_api/collection", new StringContent("""{"name":"orders"}"""));
        Check.Equal(200, (int)answer.StatusCode);
        run.WriteOutput($"endpoints: {database.Endpoints.Count}");
    }
}

/// <summary>The type argument may also be a parameter of the constructor; values come after it.</summary>
[TopologyTests(typeof(PairedServer), "value")]
public sealed class SameTestsWithValue<TFixture>(TFixture fixture, string value)
    where TFixture : ScenarioServer
{
    [Test]
    public async Task Gets_both()
    {
        Check.Equal("value", value);
        await fixture.Server.GetAsync("/_api/version");
    }
}

/// <summary>The constructor has no parameter for the number.</summary>
[TopologyTests("value", 3)]
public sealed class Misfitting(string value)
{
    [Test]
    public void Never_runs() => Check.True(value is null);
}
