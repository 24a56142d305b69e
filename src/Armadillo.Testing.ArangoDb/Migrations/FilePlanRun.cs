using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Http;

namespace Armadillo.Testing.ArangoDb.Migrations;

/// <summary>Creates in one database what the files of a migration describe.</summary>
internal sealed class FilePlanRun(FilePlan plan, MigrationTarget target)
{
    /// <summary>Most of the time that a cluster takes to create a collection is spent waiting for its agency.</summary>
    private const int MaxParallelRequests = 8;

    /// <summary>The collections that were created as document collections only because their first document is no edge.</summary>
    private readonly HashSet<string> _inferredDocumentCollections = [];

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        plan.Remarks.ForEach(target.Report);
        foreach (var analyzer in plan.Analyzers)
        {
            await target.CreateUnlessUnemulatedAsync("analyzer", analyzer, cancellationToken).ConfigureAwait(false);
        }

        await CreateCollectionsAsync(cancellationToken).ConfigureAwait(false);

        // With the indexes in place, a duplicate is reported with its line. A vector index is trained on the documents.
        await CreateIndexesAsync(static type => type != "vector", cancellationToken).ConfigureAwait(false);
        await RunStepsAsync(cancellationToken).ConfigureAwait(false);
        await CreateIndexesAsync(static type => type == "vector", cancellationToken).ConfigureAwait(false);
        foreach (var view in plan.Views)
        {
            target.MayHaveSearchIndexes = true;
            await target.CreateUnlessUnemulatedAsync("view", view, cancellationToken).ConfigureAwait(false);
        }
    }

    private static Task ForEachAsync<T>(IEnumerable<T> items, Func<T, CancellationToken, Task> runAsync, CancellationToken token)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxParallelRequests, CancellationToken = token };
        return Parallel.ForEachAsync(items, options, (item, itemToken) => new ValueTask(runAsync(item, itemToken)));
    }

    private async Task CreateCollectionsAsync(CancellationToken cancellationToken)
    {
        var existing = await target.Database.Requests.ListCollectionsAsync(cancellationToken).ConfigureAwait(false);
        var defined = plan.Collections.Where(collection => !(collection.HasOnlyIndexes && existing.Contains(collection.Name)));
        foreach (var group in defined.GroupBy(collection => collection.HasPrototype).OrderBy(group => group.Key))
        {
            var requests = group.Select(collection => collection.CreateRequest(collection.Type ?? InferType(collection.Name), target));
            await CreateAllAsync([.. requests], cancellationToken).ConfigureAwait(false);
        }

        // A graph creates the collections that it names and that are still missing, with its own sharding.
        foreach (var graph in plan.Graphs)
        {
            await target.CreateAsync("gharial", graph, cancellationToken).ConfigureAwait(false);
        }

        if (plan.Graphs.Count > 0)
        {
            existing = await target.Database.Requests.ListCollectionsAsync(cancellationToken).ConfigureAwait(false);
        }

        var undefined =
            from step in plan.Steps.DistinctBy(step => step.Collection)
            let name = step.Collection
            where name is not null && !existing.Contains(name) && !plan.Collections.Exists(collection => collection.Name == name)
            select new Definition(step.File.Name, new JsonObject { ["name"] = name, ["type"] = InferType(name) });
        await CreateAllAsync([.. undefined], cancellationToken).ConfigureAwait(false);
    }

    private Task CreateAllAsync(List<Definition> collections, CancellationToken cancellationToken) =>
        ForEachAsync(collections, (collection, token) => target.CreateAsync("collection", collection, token), cancellationToken);

    /// <summary>A collection holds edges if a graph says so, or if its first document is one.</summary>
    private int InferType(string collection)
    {
        var edgeDefinitions = plan.Graphs.SelectMany(graph => graph.Body["edgeDefinitions"] as JsonArray ?? []).OfType<JsonObject>();
        if (edgeDefinitions.Any(edges => $"{edges["collection"]}" == collection))
        {
            return CollectionDefinition.EdgeType;
        }

        foreach (var step in plan.Steps.Where(step => step.Collection == collection))
        {
            using var reader = new DocumentReader(step.File);
            if (!reader.Read())
            {
                continue;
            }

            if (DocumentLoader.IsEdge(DocumentLoader.FindEnvelope(step, reader.Current)?.Document ?? reader.Current))
            {
                return CollectionDefinition.EdgeType;
            }

            _inferredDocumentCollections.Add(collection);
            break;
        }

        return CollectionDefinition.DocumentType;
    }

    private Task CreateIndexesAsync(Func<string, bool> includesType, CancellationToken cancellationToken) => ForEachAsync(
        plan.Collections,
        async (collection, token) =>
        {
            var route = ApiRoute.Indexes(collection.Name);
            foreach (var index in collection.Indexes.Where(index => includesType($"{index.Body["type"]}")))
            {
                if ($"{index.Body["type"]}" == "inverted")
                {
                    target.MayHaveSearchIndexes = true;
                }

                // Without a unique index, a test could store what the application's database refuses.
                if (index.Body["unique"]?.GetValueKind() == JsonValueKind.True)
                {
                    await target.CreateAsync(route, index, token).ConfigureAwait(false);
                }
                else
                {
                    await target.CreateUnlessUnemulatedAsync(route, index, token).ConfigureAwait(false);
                }
            }
        },
        cancellationToken);

    private async Task RunStepsAsync(CancellationToken cancellationToken)
    {
        var filesByCollection = plan.Steps.Where(step => step.Stage == FileStage.Documents).GroupBy(step => step.Collection);
        await ForEachAsync(filesByCollection, RunInOrderAsync, cancellationToken).ConfigureAwait(false);
        await RunInOrderAsync(plan.Steps.Where(step => step.Stage != FileStage.Documents), cancellationToken).ConfigureAwait(false);
    }

    private async Task RunInOrderAsync(IEnumerable<FileStep> steps, CancellationToken cancellationToken)
    {
        foreach (var step in steps)
        {
            if (step.Collection is null)
            {
                await AqlScript.RunAsync(step.ReadText(), step.File.Name, target, cancellationToken).ConfigureAwait(false);
                continue;
            }

            using var loader = new DocumentLoader(step, target) { RefusesEdges = _inferredDocumentCollections.Contains(step.Collection) };
            await loader.LoadAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}
