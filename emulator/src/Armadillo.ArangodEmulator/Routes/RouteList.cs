using Armadillo.ArangodEmulator.Cluster;
using Armadillo.ArangodEmulator.Collections;
using Armadillo.ArangodEmulator.Crashes;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Debugging;
using Armadillo.ArangodEmulator.Documents;
using Armadillo.ArangodEmulator.Graphs;
using Armadillo.ArangodEmulator.Http;
using Armadillo.ArangodEmulator.Import;
using Armadillo.ArangodEmulator.Indexes;
using Armadillo.ArangodEmulator.Jobs;
using Armadillo.ArangodEmulator.Metrics;
using Armadillo.ArangodEmulator.Queries;
using Armadillo.ArangodEmulator.Recording;
using Armadillo.ArangodEmulator.ReplicatedLogs;
using Armadillo.ArangodEmulator.Replication;
using Armadillo.ArangodEmulator.Search;
using Armadillo.ArangodEmulator.Server;
using Armadillo.ArangodEmulator.Sharding;
using Armadillo.ArangodEmulator.Transactions;
using Armadillo.ArangodEmulator.Users;

namespace Armadillo.ArangodEmulator.Routes;

/// <summary>All routes of a server; a new feature adds its line here.</summary>
internal static class RouteList
{
    /// <summary>What is asked of a single server or a coordinator.</summary>
    private static readonly string[] _data =
    [
        "/_api/collection", "/_api/edges", "/_api/index", "/_api/cursor", "/_api/query", TransactionRoute.Root, "/_api/import",
        "/_api/gharial", "/_api/view", "/_api/analyzer", UserRoute.Root,
    ];

    public static IEnumerable<IRoute> All(ServerContext server) =>
    [
        new VersionRoute(server),
        new StatusRoute(server),
        new ServerRoute(server),
        new RecordingRoute(server),
        new CrashesRoute(server.CrashDirectory),
        new SecretsRoute(server),
        new ShutdownRoute(server),
        new LogRoute(server),
        new OpenAuthRoute(server),
        new TimeRoute(server),
        new EngineRoute(),
        new ReloadRoute(),
        new UserReloadRoute(server),
        .. Data(server),
        new TaskRoute(),
        new EmptyListsRoute(server),
        new ForwardedRoute(server, new JobRoute(server), hasIds: true),
        new AccessTokenRoute(server),
        new OptionsRoute(server),
        new MetricsRoute(server),
        new ClusterAdminRoute(server),
        new ClusterRoute(server),
        new ReplicatedLogRoute(server),
        new AgencyRoute(server),
        .. server.Options.Flag("emulator.failure-tests") ? [new DebugRoute(server)] : Array.Empty<IRoute>(),
        new NotEmulatedRoute(),
    ];

    private static IRoute[] Data(ServerContext server) => server.State.Role switch
    {
        ServerRole.Single =>
        [
            new DatabaseRoute(server), new CollectionRoute(server), new DocumentRoute(server), new EdgeRoute(server),
            new IndexRoute(server, new LocalIndexes(server)), new TransactionRoute(server), new ImportRoute(server), new GraphRoute(server),
            new ViewRoute(server), new AnalyzerRoute(server), new CursorRoute(server), new QueryRoute(server), new UserRoute(server),
            new UserRestoreRoute(server), new LastTickRoute(server),
        ],
        ServerRole.Agent =>
            [new DatabaseRoute(server), new NoDataRoute(["/_api/document", .. _data])],
        ServerRole.Coordinator =>
        [
            new DatabaseRoute(server), new UserRoute(server), new IndexRoute(server, new PlannedIndexes(server)), new ImportRoute(server),
            new ViewRoute(server), new AnalyzerRoute(server), new UserRestoreRoute(server),
            .. new IRoute[] { new CursorRoute(server), new QueryRoute(server), new TransactionRoute(server) }
                .Select(r => new ForwardedRoute(server, r, hasIds: true)),
            .. new IRoute[] { new ShardedCollectionRoute(server), new DocumentRoute(server), new EdgeRoute(server), new GraphRoute(server) }
                .Select(r => new ForwardedRoute(server, r, hasIds: false)),
        ],
        _ =>
        [
            new DatabaseRoute(server), new DocumentRoute(server), new ShardRoute(server), new LastTickRoute(server),
            new ShardPropertiesRoute(server), new NoDataRoute([.. _data.Except([ShardPropertiesRoute.Root])]),
        ],
    };
}
