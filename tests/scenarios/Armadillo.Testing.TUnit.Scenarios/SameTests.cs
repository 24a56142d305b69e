using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Scenarios;

namespace Armadillo.Testing.TUnit.Scenarios;

/// <summary>Tests that run on several topologies: once for each derived class.</summary>
public abstract class SameTests(IReadOnlyList<ArangoServer> servers, TestDatabase database)
{
    [Test]
    public async Task Creates_a_collection()
    {
        var answer = await database.HttpClient.PostAsync("_api/collection", new StringContent("""{"name":"orders"}"""));
        Check.Equal(200, (int)answer.StatusCode);
        Console.WriteLine($"servers: {servers.Count}");
    }
}

[InheritsTests]
public sealed class SameTestsOnSingleServer(PairedServer fixture, TestDatabase database) : SameTests(fixture.Servers, database);

[InheritsTests]
public sealed class SameTestsOnCluster(PairedCluster fixture, TestDatabase database) : SameTests(fixture.Servers, database);
