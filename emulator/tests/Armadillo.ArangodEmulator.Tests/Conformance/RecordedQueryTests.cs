namespace Armadillo.ArangodEmulator.Tests.Conformance;

[Collection(ConformanceServers.Collection)]
public sealed class RecordedQueryTests(ConformanceServers servers)
{
    [ConformanceFact]
    public async Task A_recorded_query_gets_its_recorded_result_or_is_refused()
    {
        var queries = await RecordedQuery.RunAllAsync(servers);
        Assert.DoesNotContain(queries, static query => !query.Agrees && !query.IsRefused);
        Assert.InRange(queries.Count(static query => query.Agrees), queries.Count * 0.85, queries.Count);
    }
}
