using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Documents;
using Armadillo.ArangodEmulator.Graphs;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Modifications;
using Armadillo.ArangodEmulator.Queries.Operations;
using Armadillo.ArangodEmulator.Queries.Parsing;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;
using Armadillo.ArangodEmulator.Search;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Queries;

/// <summary>Takes one query from its text to a cursor. It blocks, so it runs on a <see cref="QueryThread"/>.</summary>
internal sealed class QueryExecution(ServerContext server, QueryRequest request)
{
    private const int DefaultBatchSize = 1000;
    private const int DefaultWarningCount = 10;

    // A timer accepts a little more.
    private const double MaxSeconds = 4_000_000;

    private readonly QueryProfile _profile = new(server.Time);
    private readonly StoreLock _store = new(server.State.Role == ServerRole.Single ? server.Data.Gate : null, server.Time);

    private static TimeSpan DefaultTimeToLive => TimeSpan.FromSeconds(30);

    public Cursor Run(CancellationToken cancellationToken)
    {
        if (request.Options["profile"].Number > 1)
        {
            throw DataError.NotEmulated("profiles with the plan of a query");
        }

        var maxRuntime = request.Options["maxRuntime"].Number;
        using var timeout = new CancellationTokenSource(maxRuntime > 0 ? Seconds(maxRuntime) : Timeout.InfiniteTimeSpan, server.Time);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        if (request.Options["usePlanCache"].IsTrue)
        {
            server.Queries.PlanCacheUsers[request.Database] = true;
        }

        var context = CreateContext(ends.Token);
        try
        {
            return Run(context, ends);
        }
        catch (DataError e) when (e.Number == 11 && request.Options["skipInaccessibleCollections"].IsTrue)
        {
            throw DataError.NotEmulated("skipInaccessibleCollections");
        }
        catch (DataError e) when (e.Number != DataError.NotImplemented && MayHaveCommitted(context))
        {
            throw DataError.NotEmulated($"the intermediate commits of a query that fails ({e.Message})");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new DataError(410, 1500, "AQL: query killed (while executing)");
        }
    }

    private static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(Math.Clamp(seconds, 0, MaxSeconds));

    /// <summary>Runs one phase, and adds arangod's words for it to the message of an error.</summary>
    private static T InPhase<T>(Func<QueryError, string> phase, Func<T> run)
    {
        try
        {
            return run();
        }
        catch (QueryError error)
        {
            throw error.ToDataError(phase(error));
        }
    }

    /// <summary>arangod names the nodes of its plan in some messages. They are known for two recorded queries.</summary>
    private static string PlanNodes(QueryBlock block, QueryError error) => block switch
    {
        { Operations: [ChangeOperation { Verb: DocumentVerb.Remove, Selector: Literal }] } => "[node #3: RemoveNode] ",
        {
            Operations: [ForOperation { Source: RangeOperation }, SortOperation { Keys: [{ Value: VariableReference }] }],
            Result: VariableReference,
        } when error.Number == 32 => "[node #3: EnumerateListNode] [node #4: SortNode] [node #4: SortNode] [node #5: ReturnNode] ",
        _ => "",
    };

    /// <summary>Returns whether arangod might have kept a part of the writes, because the query has asked for that.</summary>
    private bool MayHaveCommitted(QueryContext context)
    {
        return !request.IsInStreamTransaction && context.Attempted > 1
            && (Reaches(context.Attempted, "intermediateCommitCount") || Reaches(context.Memory.Peak, "intermediateCommitSize"));

        bool Reaches(long amount, string option) => request.Options[option].Number is > 0 and var limit && amount >= limit;
    }

    private Cursor Run(QueryContext context, CancellationTokenSource ends)
    {
        _profile.End("initializing");
        var (query, row) = InPhase(static _ => "(while parsing)", () => Parse(context));
        _profile.End("parsing", "optimizing ast", "loading collections");
        InPhase(static _ => "(while instantiating plan)", () => Prepare(query, row));
        _profile.End("instantiating plan", "optimizing plan", "instantiating executors");

        var startedAt = server.Time.GetTimestamp();
        var id = _store.Wait(server.NextOwnIdAsync(context.Cancellation).AsTask());
        using var running = new RunningQuery(id, request.Database, request.User, request.Text, request.Body["bindVars"] as JsonObject ?? [])
        {
            StartedAt = server.Time.GetUtcNow(),
            IsStream = request.IsStream,
            Modifies = query.Modifications.Count > 0,
        };
        using var kill = running.Killed.Register(ends.Cancel);
        var results = Tracked(
            running, context, () => InPhase(e => PlanNodes(query.Root, e) + "(while executing)", () => Execute(query, row)));
        _profile.End("executing", "finalizing");

        var batchSize = request.Settings["batchSize"].IsNull ? DefaultBatchSize : Math.Max(request.Settings["batchSize"].ToPosition(), 1);
        var timeToLive = request.Settings["ttl"].IsNull ? DefaultTimeToLive : Seconds(request.Settings["ttl"].Number);
        var extra = Extra(context, results.Count, server.Time.GetElapsedTime(startedAt));
        return new Cursor(running.Id, results.ConvertAll(JsonValues.ToJson), batchSize, timeToLive, extra)
        {
            IsStream = request.IsStream,
            ShowCount = !request.IsStream && request.Settings["count"].IsTrue,
            AllowsRetry = request.Options["allowRetry"].IsTrue,
        };
    }

    private (ParsedQuery Query, Row Row) Parse(QueryContext context)
    {
        if (context.Parameters.Type is not (AqlType.Null or AqlType.Object))
        {
            throw new QueryError(1550, "invalid structure of bind parameters");
        }

        var query = QueryParser.Parse(request.Text);
        var row = new Row(context, query.VariableCount);
        QueryBinding.Bind(query, row, server.Options.Flag("query.allow-collections-in-expressions"));
        return (query, row);
    }

    private ParsedQuery Prepare(ParsedQuery query, Row row)
    {
        foreach (var operation in query.Operations)
        {
            operation.Prepare(row);
        }

        if (query.Root.Operations.OfType<LimitOperation>().LastOrDefault() is { } limit)
        {
            limit.CountsAll = request.Options["fullCount"].IsTrue;
        }

        return query;
    }

    private List<AqlValue> Execute(ParsedQuery query, Row row)
    {
        _store.Enter();
        try
        {
            var maxSize = request.Options["maxTransactionSize"].Number is > 0 and var bytes ? (long)bytes : long.MaxValue;
            return new QueryTransaction(server, query, row.Context, _store, maxSize).Run(() => query.Root.Run(row));
        }
        finally
        {
            _store.Exit();
        }
    }

    /// <summary>While it runs, others can see the query and kill it.</summary>
    private List<AqlValue> Tracked(RunningQuery running, QueryContext context, Func<List<AqlValue>> run)
    {
        server.Queries.Begin(request.Database, running);
        request.OnListed?.Invoke();
        var exitCode = 0;
        try
        {
            return run();
        }
        catch (Exception e) when (e is DataError or OperationCanceledException)
        {
            exitCode = (e as DataError)?.Number ?? 1500;
            throw;
        }
        finally
        {
            running.Warnings = context.Warnings.Entries.Count;
            running.PeakMemory = context.Memory.Peak;
            server.Queries.End(request.Database, running, exitCode);
        }
    }

    private QueryContext CreateContext(CancellationToken cancellationToken)
    {
        var warningCount = request.Options["maxWarningCount"] is { IsNumber: true } count ? count.ToInteger() : DefaultWarningCount;
        var failsOnWarning = request.Options["failOnWarning"] is { IsBool: true } flag
            ? flag.IsTrue
            : server.Options.Flag("query.fail-on-warning");
        return new QueryContext
        {
            Parameters = request.Settings["bindVars"],
            Data = CreateData(cancellationToken),
            Order = new ValueOrder(server.Collation),
            Memory = new QueryMemory(MemoryLimit()),
            Warnings = new QueryWarnings(warningCount, failsOnWarning),
            Rules = new OptimizerRules(request.Options["optimizer"]["rules"]),
            Time = server.Time,
            ServerVersion = Product.ServerVersion,
            User = request.User.Length > 0 ? request.User : null,
            Cancellation = cancellationToken,
        };
    }

    private QueryData CreateData(CancellationToken cancellationToken)
    {
        var isSingle = server.State.Role == ServerRole.Single;
        return new QueryData(request.Open, _store, cancellationToken)
        {
            Database = request.Database,
            Graphs = new(() =>
                [.. _store.Wait(new GraphStore(server).AllAsync(request.Database, cancellationToken)).Select(Graph.FromDocument)]),
            IsView = name => IViews.Of(server, request.Database).Find(name) is not null,
            RequiresWith = !isSingle || server.Options.Flag("query.require-with"),
            DeducesVertexCollections = Product.IsAtLeast(3, 12, 6),
            ObservesOwnWrites = new(() => isSingle || (string?)server.Databases.Describe(request.Database)["sharding"] == "single"),
            IsInTransaction = request.IsInStreamTransaction,
        };
    }

    /// <summary>From the source: a query may have a higher limit than the server's when --query.memory-limit-override allows it.</summary>
    private long MemoryLimit()
    {
        var usual = server.Options.Number("query.memory-limit");
        var wanted = (long)(request.Settings["memoryLimit"].IsNull ? request.Options : request.Settings)["memoryLimit"].Number;
        if (wanted <= 0)
        {
            return usual;
        }

        return usual <= 0 || server.Options.Flag("query.memory-limit-override") ? wanted : Math.Min(wanted, usual);
    }

    private JsonObject Extra(QueryContext context, int resultCount, TimeSpan elapsed)
    {
        var extra = new JsonObject
        {
            ["warnings"] = context.Warnings.Entries,
            ["stats"] = new QueryFigures
            {
                Written = context.Written,
                Ignored = context.Ignored,
                Scanned = context.Scanned,
                LookedUp = context.LookedUp,
                Filtered = context.Filtered,

                // As in the source, it is never less than the number of results, also without a LIMIT.
                FullCount = request.Options["fullCount"].IsTrue ? int.CreateSaturating(Math.Max(context.FullCount, resultCount)) : null,
                PeakMemory = context.Memory.Peak,
                Elapsed = elapsed,
            }.ToJson(),
        };
        if (request.Options["profile"].IsTrue)
        {
            extra["profile"] = _profile.ToJson();
        }

        return extra;
    }
}
