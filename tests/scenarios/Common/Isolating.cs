using Armadillo.Testing.ArangoDb;

namespace Armadillo.Testing.Scenarios;

public sealed class IsolatingServer : ScenarioServer;

/// <summary>Each test has a database of its own, and creates the same collection in it.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class Isolating(IsolatingServer fixture, TestDatabase database)
{
    [Test]
    public Task A_creates_its_collection() => CreateAsync();

    [Test]
    public Task B_creates_the_same_collection() => CreateAsync();

    private async Task CreateAsync()
    {
        var answer = await database.HttpClient.PostAsync("_api/collection", new StringContent("""{"name":"orders"}"""));
        Check.Equal(200, (int)answer.StatusCode);
        Check.Equal(fixture.Server.ClientEndpoint, database.Endpoints[0]);
    }
}
