using Armadillo.Testing.Hosts;
using Armadillo.Testing.Records;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Sends undisturbed copies from the data before a request, and finds out what each of them does.</summary>
internal sealed class CopyProbe
{
    /// <summary>A run that discovers a table must be repeated, and <see cref="ServerData"/> limits the discoveries.</summary>
    private const int MaxRuns = 8;

    private readonly SweepHost _host;
    private readonly LiveRequest _origin;
    private readonly IgnoreList _ignored;
    private readonly SweepCoverage _coverage = new();
    private readonly ServerData _data;

    /// <param name="host">The fixtures.</param>
    /// <param name="origin">The request whose data they are reset to.</param>
    /// <param name="ignored">What is not compared.</param>
    public CopyProbe(SweepHost host, LiveRequest origin, IgnoreList ignored)
    {
        (_host, _origin, _ignored) = (host, origin, ignored);
        _data = new ServerData(host, _coverage);
    }

    public async Task<IReadOnlyList<CopyRun>> SendAsync(List<LiveRequest> order)
    {
        var connections = await WatchedConnections.TryBeginAsync(_host.Servers).ConfigureAwait(false)
            ?? throw new InvalidOperationException("a sweep of the test itself was still running");
        await using var endsWatch = connections.ConfigureAwait(false);
        var reader = new ResultReader(_data, _coverage, connections.Clients.GetGroup);

        // The tables of the originals are known, which saves the run that would discover them.
        var statements = order.SelectMany(request => request.Original.Statements);
        await _data.WatchAsync(statements, connections.Clients.GetGroup).ConfigureAwait(false);
        for (var runs = 0; runs < MaxRuns; runs++)
        {
            if (await TrySendAsync(order, connections, reader).ConfigureAwait(false) is { } copies)
            {
                return copies;
            }
        }

        throw new InvalidOperationException("each of its copies writes other tables");
    }

    /// <returns>Null when a copy has written a table that was not read before it.</returns>
    private async Task<List<CopyRun>?> TrySendAsync(List<LiveRequest> order, WatchedConnections connections, ResultReader reader)
    {
        await _host.PrepareAsync().ConfigureAwait(false);
        var before = _origin.Original.DataBefore;
        if (before.Count > 0)
        {
            before = await DataDigest.ReadAsync(_origin.State.Servers, _origin.State.Leases[0].TestBed.CleanupTimeout)
                .ConfigureAwait(false);
        }

        var copies = new List<CopyRun>();
        foreach (var request in order)
        {
            if (await TrySendAsync(request, connections, reader).ConfigureAwait(false) is not { } copy)
            {
                return null;
            }

            copies.Add(copy with { DataBefore = before });
        }

        return copies;
    }

    private async Task<CopyRun?> TrySendAsync(LiveRequest request, WatchedConnections connections, ResultReader reader)
    {
        var housekeeping = request.State.Housekeeping;
        await reader.ReadStartAsync(TimeProvider.System.GetUtcNow()).ConfigureAwait(false);
        connections.Take(housekeeping);
        connections.FirstRequest = ApplicationThreads.NextRequest;
        _host.Fakes?.BeginRun();

        // A copy that throws has no user, and its status shows that it differs.
        var user = request.Original.User;
        var outcome = await new SweepActions(_host, [SendAsync], _coverage, needsBodies: true).RunAsync(0).ConfigureAwait(false);
        if (_coverage.Gaps.Any(gap => gap.Kind == GapKind.UnfinishedRun))
        {
            throw new SilentCopyException(request.Route);
        }

        await connections.WaitForLateWriteAsync(request.Host, housekeeping, _host.Timing).ConfigureAwait(false);
        var traffic = connections.Take(housekeeping);
        if (traffic.Statements.Exists(statement => statement.Request is { HasResponse: false, IsUnreadable: false }))
        {
            await AddWorkOfConsumersAsync(traffic, connections, housekeeping).ConfigureAwait(false);
        }

        if (await reader.ReadAsync(traffic.Statements, [outcome]).ConfigureAwait(false) is not { } result)
        {
            return null;
        }

        var compared = _ignored.Apply(result);
        var statements = IgnoredWrites.Remove(traffic.Statements, statement => _ignored.CoversWrites(statement.Request));
        return new CopyRun(outcome.Status, user, statements)
        {
            HasIgnoredWrites = IgnoredWrites.HasRemovedEffect(traffic.Statements, statements),
            IgnoredShapes = IgnoredWrites.FindShapes(result, compared),
            HousekeepingEffects = traffic.HousekeepingEffects,
            Changes = compared.Rows,
            Response = compared.Responses[0]!.Fields,
            AreChangesKnown = _coverage.Gaps.Concat(reader.ListExcluded()).All(_ignored.Covers),
            MayReadAnything = statements.Exists(MayReadAnything),
            FakeCalls = _host.Fakes?.Read().FindAll(call => !_ignored.Covers(call.Service)) ?? [],
        };

        async Task<HttpResponseMessage> SendAsync(CancellationToken cancellationToken)
        {
            (var response, user) = await request.SendAsync(cancellationToken).ConfigureAwait(false);
            return response;
        }
    }

    /// <summary>What a message causes belongs to the request, and must not reach into the next run.</summary>
    private async Task AddWorkOfConsumersAsync(ObservedTraffic traffic, WatchedConnections connections, Housekeeping housekeeping)
    {
        _host.Cost.AddWait();
        await Task.WhenAll(_host.Servers.Topologies.Where(topology => topology.Activity.Kits?.Any() == true)
            .Select(topology => topology.Activity.WaitAsync(timeout: null, [], _host.CancellationToken))).ConfigureAwait(false);
        traffic.Statements.AddRange(connections.Take(housekeeping).Statements);
    }

    private bool MayReadAnything(LoggedRequest statement)
    {
        var request = statement.Request;
        var schema = _data.Schemas.GetValueOrDefault(request.Pattern.Server);
        return request.IsUnreadable || (!request.IsOutgoing && TableGraph.Prove(request.Footprint, schema) is null);
    }
}
