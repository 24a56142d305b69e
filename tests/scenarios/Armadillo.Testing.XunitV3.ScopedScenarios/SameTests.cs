using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Scenarios;
using Xunit;

namespace Armadillo.Testing.XunitV3.ScopedScenarios;

/// <summary>Tests that run on several topologies: once for each derived class.</summary>
public abstract class SameTests(TestDatabase database, ITestRun run)
{
    [Fact]
    public async Task Creates_a_collection()
    {
        var answer = await database.HttpClient.PostAsync("_api/collection", new StringContent("""{"name":"orders"}"""));
        Check.Equal(200, (int)answer.StatusCode);
        run.WriteOutput($"endpoints: {database.Endpoints.Count}");
    }
}

public sealed class SameTestsOnSingleServer(TestDatabase database, ITestRun run) : SameTests(database, run), IClassFixture<PairedServer>;

public sealed class SameTestsOnCluster(TestDatabase database, ITestRun run) : SameTests(database, run), IClassFixture<PairedCluster>;
