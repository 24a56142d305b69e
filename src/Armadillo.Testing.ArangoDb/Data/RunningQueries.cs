using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Http;

namespace Armadillo.Testing.ArangoDb.Data;

/// <summary>The AQL queries that are running on one single server or coordinator, and that may write.</summary>
internal sealed class RunningQueries(ArangoServer server, TimeProvider time)
{
    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>Lets the queries that are running now end by themselves, and kills those that do not.</summary>
    /// <returns>The killed queries, which may take a while to end.</returns>
    public async Task<List<RunningQuery>> KillAsync(TimeSpan gracePeriod, CancellationToken cancellationToken)
    {
        var startedAt = time.GetTimestamp();
        var queries = await ListAsync(cancellationToken).ConfigureAwait(false);
        while (queries.Count > 0 && time.GetElapsedTime(startedAt) < gracePeriod)
        {
            queries = await FindRemainingAsync(queries, cancellationToken).ConfigureAwait(false);
        }

        foreach (var query in queries)
        {
            try
            {
                await new DatabaseClient(server, query.Database).DeleteAsync(ApiRoute.Of("query", query.Id), cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (ArangoRequestException e) when (e.Response?.Status == 404)
            {
                // It has ended meanwhile.
            }
        }

        return queries;
    }

    public async Task WaitUntilEndedAsync(List<RunningQuery> killed, CancellationToken cancellationToken)
    {
        // A stream is listed until its cursor expires.
        var queries = killed.FindAll(query => !query.IsStream);
        while (queries.Count > 0)
        {
            queries = await FindRemainingAsync(queries, cancellationToken).ConfigureAwait(false);
        }
    }

    private static bool IsStream(JsonObject query) => (bool?)query["stream"] == true;

    /// <summary>Older servers do not say whether a query writes. Their streams are mostly the open cursors of readers.</summary>
    private static bool MayWrite(JsonObject query) => (bool?)query["modificationQuery"] ?? !IsStream(query);

    private async Task<List<RunningQuery>> FindRemainingAsync(List<RunningQuery> queries, CancellationToken cancellationToken)
    {
        await Task.Delay(_pollInterval, time, cancellationToken).ConfigureAwait(false);
        return [.. queries.Intersect(await ListAsync(cancellationToken).ConfigureAwait(false))];
    }

    private async Task<List<RunningQuery>> ListAsync(CancellationToken cancellationToken)
    {
        if (!server.IsExternal)
        {
            var options = server.Role == ArangoRole.Coordinator ? "?all=true&local=true" : "?all=true";
            return await ListAsync(new DatabaseClient(server, DatabaseClient.SystemDatabase), options, cancellationToken)
                .ConfigureAwait(false);
        }

        // On an existing deployment, the queries in other databases belong to others.
        var databases = await DatabaseClient.ListAsync(server, cancellationToken).ConfigureAwait(false);
        var lists = await Task.WhenAll(databases.Select(database => ListAsync(database, "", cancellationToken))).ConfigureAwait(false);
        return [.. lists.SelectMany(queries => queries)];
    }

    private static async Task<List<RunningQuery>> ListAsync(DatabaseClient database, string options, CancellationToken cancellationToken)
    {
        try
        {
            var response = await database.GetAsync($"query/current{options}", cancellationToken).ConfigureAwait(false);
            var queries = response.AsArray().OfType<JsonObject>().Where(MayWrite);
            return [.. queries.Select(query => new RunningQuery($"{query["database"]}", $"{query["id"]}", IsStream(query)))];
        }
        catch (ArangoRequestException e) when (e.Response?.Status == 404)
        {
            // A coordinator lists a dropped database until its next heartbeat.
            return [];
        }
    }
}

internal sealed record RunningQuery(string Database, string Id, bool IsStream);
