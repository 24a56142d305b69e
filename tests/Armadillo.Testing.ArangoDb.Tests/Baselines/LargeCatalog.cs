using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Conformance;

namespace Armadillo.Testing.ArangoDb.Tests.Baselines;

/// <summary>A baseline with a collection that the reset watches by its revision, and the changes that could hide from that.</summary>
internal static class LargeCatalog
{
    private const string Create = """POST /_api/collection {"name":"books","numberOfShards":3}""";

    private const string Fill = """
        POST /_api/cursor {"query":"FOR n IN 1..1000 INSERT { _key: TO_STRING(n), n } INTO books"}
        """;

    /// <summary>
    /// The stamp is trusted again only after a test that leaves the collection alone, so such a test precedes each change.
    /// </summary>
    public static IReadOnlyList<StateChange<ArangoTopology>> Changes { get; } =
    [
        .. new[]
        {
            Fast("update", """PATCH /_api/document/books/7 {"n":0}"""),
            Fast("remove", "DELETE /_api/document/books/8"),
            Fast("insert", """POST /_api/document/books {"n":1}"""),
            Fast("change a key", "DELETE /_api/document/books/9", """POST /_api/document/books {"_key":"nine","n":9}"""),
            Fast("truncate", "PUT /_api/collection/books/truncate"),
            Fast("replace the collection", "DELETE /_api/collection/books", Create, Fill, """PATCH /_api/document/books/1 {"n":0}"""),
        }.SelectMany(change => new[] { Fast("write elsewhere", "POST /_api/document/loans {}"), change }),

        // After two resets without a changed definition, a cluster's reset relies on the version of the plan.
        Fast("write elsewhere", "POST /_api/document/loans {}"),
        Fast("fill an empty collection", """POST /_api/cursor {"query":"FOR n IN 1..150 INSERT {} INTO loans"}"""),
        Fast("configure an empty collection", """PUT /_api/collection/loans/properties {"waitForSync":true}"""),
    ];

    private static StateChange<ArangoTopology> Fast(string name, params string[] requests) =>
        new(name, (arango, _, _) => Shop.SendAllAsync(arango, requests)) { IsFast = true };

    private static Task SeedAsync(ArangoTopology arango) =>
        Shop.SendAllAsync(arango, Create, Fill, """POST /_api/collection {"name":"loans"}""");

    internal sealed class OnSingleServer : SingleServerFixture
    {
        protected override SingleServerSpec Configure(SingleServerSpec spec) => spec with { Arangod = Lab.TestedArangod };

        protected override Task OnStartedAsync(CancellationToken cancellationToken) => SeedAsync(GetServer<ArangoTopology>());
    }

    internal sealed class OnCluster : Shop.OnCluster
    {
        protected override Task OnStartedAsync(CancellationToken cancellationToken) => SeedAsync(Cluster);
    }
}
