using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Search;

namespace Armadillo.Testing.ArangoDb.Migrations;

/// <summary>The database in which migrations run, and what they must know about its servers.</summary>
/// <param name="database">The database, with a client that has all rights and bypasses the links.</param>
internal sealed class MigrationTarget(TestDatabase database)
{
    private const int NotImplemented = 501;

    public TestDatabase Database => database;

    /// <summary>Whether the database is on a cluster. A single server has no shards.</summary>
    public required bool IsCluster { get; init; }

    /// <summary>The number of database servers of a cluster; null when it is not known.</summary>
    public required int? DbServerCount { get; init; }

    public required bool IsEmulator { get; init; }

    /// <summary>Receives what was left out or changed. Default: nothing, because the start has reported it already.</summary>
    public Action<Remark> Report { get; init; } = static _ => { };

    /// <summary>Whether a migration may have created a view or an inverted index, which lag behind the documents.</summary>
    public bool MayHaveSearchIndexes { get; set; }

    /// <summary>Runs migrations in their order, and waits until searches find their documents.</summary>
    /// <exception cref="MigrationException">A migration has failed.</exception>
    public async Task MigrateAsync(IReadOnlyList<ArangoMigration> migrations, CancellationToken cancellationToken)
    {
        foreach (var migration in migrations)
        {
            await migration.RunAsync(this, migrations, cancellationToken).ConfigureAwait(false);
        }

        if (MayHaveSearchIndexes)
        {
            await new SearchIndexes(database.Requests.SendOrThrowAsync).WaitForAllAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Creates something from its definition.</summary>
    /// <param name="route">The path below <c>/_api</c>.</param>
    /// <param name="definition">The body of the request, and where it comes from.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="MigrationException">The server has refused it.</exception>
    public async Task CreateAsync(string route, Definition definition, CancellationToken cancellationToken)
    {
        var response = await PostAsync(route, definition.Body, cancellationToken).ConfigureAwait(false);
        if (!response.IsSuccess)
        {
            throw CreateException(definition.Location, response);
        }
    }

    /// <summary>
    /// Creates something that the emulator may lack. It is left out there, with a warning. That is safe only for what makes a query
    /// faster, or what a query must name, so that no test can pass because it is missing.
    /// </summary>
    /// <inheritdoc cref="CreateAsync"/>
    public async Task CreateUnlessUnemulatedAsync(string route, Definition definition, CancellationToken cancellationToken)
    {
        var response = await PostAsync(route, definition.Body, cancellationToken).ConfigureAwait(false);
        var advice = $"{definition.Body["type"]}" switch
        {
            "vector" => "ArangoDB 3.12 needs the startup option vector-index=true in the Options of the spec",
            "fulltext" => "ArangoDB 4.0 has no fulltext indexes; use an inverted index there",
            _ => null,
        };
        if (IsUnemulated(response))
        {
            var remark = $"{definition.Location} was not created, because the emulator does not support it";
            Report(Remark.Warning(advice is null ? remark : $"{remark}. {advice}"));
        }
        else if (!response.IsSuccess)
        {
            throw CreateException(definition.Location, response, advice is null ? "" : $"{advice}.");
        }
    }

    /// <summary>Returns the exception for a request that the server has refused.</summary>
    public MigrationException CreateException(string location, ArangoResponse response, string advice = "")
    {
        if (IsUnemulated(response))
        {
            advice = "This needs a real server, which ARMADILLO_ARANGOD selects.";
        }

        return new MigrationException($"{location}: {response}. {advice}".TrimEnd());
    }

    private bool IsUnemulated(ArangoResponse response) => IsEmulator && response.Status == NotImplemented;

    private Task<ArangoResponse> PostAsync(string route, JsonNode body, CancellationToken cancellationToken) =>
        database.SendAsync(HttpMethod.Post, $"_api/{route}", body, cancellationToken);
}

/// <summary>A JSON object from a file that defines a collection, an index, a graph, a view or an analyzer.</summary>
/// <param name="Location">Where it is, for messages.</param>
/// <param name="Body">The object.</param>
internal sealed record Definition(string Location, JsonObject Body);

/// <summary>Says that a file, or a part of one, was not used as it is written.</summary>
/// <param name="Text">The file and the reason.</param>
/// <param name="IsWarning">Whether the user may have expected it to have an effect. Otherwise the text is only on the timeline.</param>
internal sealed record Remark(string Text, bool IsWarning)
{
    public static Remark Warning(string text) => new(text, IsWarning: true);

    public static Remark Note(string text) => new(text, IsWarning: false);
}
