using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Events;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.RequestFailures;

namespace Armadillo.Testing.ArangoDb.FailurePoints;

/// <summary>Sets and clears the failure points of one topology, and remembers those that are set.</summary>
/// <param name="topology">The topology.</param>
/// <param name="allServers">Its servers.</param>
/// <param name="getStartupPoints">Returns the points that the startup options set on the servers of a role.</param>
internal sealed class TopologyFailurePoints(
    Topology topology, IReadOnlyList<ArangoServer> allServers, Func<ArangoRole, IReadOnlyList<string>> getStartupPoints) : IFailurePoints
{
    private const string DebugRoot = "/_admin/debug";
    private readonly ConcurrentQueue<ActiveFailurePoint> _requestPoints = [];
    private ImmutableList<FailurePoint> _activePoints = [];
    private bool? _available;

    /// <summary>The failure points that are set, for crash reports.</summary>
    public IEnumerable<string> Describe() => _activePoints.Select(point => point.ToString());

    public async Task<bool> AreAvailableAsync(CancellationToken cancellationToken)
    {
        if (_available is { } areAvailable)
        {
            return areAvailable;
        }

        var server = ServerSelection.Running.SelectFrom(allServers)[0];
        var response = await server.SendAsync(HttpMethod.Get, $"{DebugRoot}/failat", null, cancellationToken).ConfigureAwait(false);
        // A server without failure points does not have this route.
        if (!response.IsSuccess && response.Status is not (404 or 405 or 501))
        {
            throw CreateException(server, "GET", "failat", response);
        }

        _available = response.IsSuccess && response.Json is JsonValue value && value.TryGetValue<bool>(out var available) && available;
        return _available.Value;
    }

    public async Task<ActiveFailurePoint> SetAsync(Requests requests, Fail fail, CancellationToken cancellationToken)
    {
        var forClients = allServers.Where(server => server.Role is ArangoRole.Coordinator or ArangoRole.SingleServer).ToList();
        var servers = (forClients.Count > 0 ? forClients : allServers).Select(server => server.Instance);
        var point = await servers.GetFailurePoints(database: null).SetAsync(requests, fail, cancellationToken).ConfigureAwait(false);
        _requestPoints.Enqueue(point);
        return point;
    }

    public Task<FailurePoint> SetAsync(IReadOnlyList<ArangoServer> servers, string name, CancellationToken cancellationToken) =>
        SetAsync(ServerSelection.Of(servers), name, cancellationToken);

    public async Task<FailurePoint> SetAsync(ServerSelection servers, string name, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(servers);
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        topology.ThrowIfTestShares($"The failure point {name}");
        var selected = servers.SelectFrom(allServers);
        await ThrowIfIneffectiveAsync(selected, name, cancellationToken).ConfigureAwait(false);
        var setByOthers = new List<ArangoServer>();
        foreach (var server in selected.Where(server => server.IsExternal && !IsOwn(server, name)))
        {
            if ((await ListAsync(server, cancellationToken).ConfigureAwait(false)).Contains(name))
            {
                setByOthers.Add(server);
            }
        }

        var point = new FailurePoint(this, topology.Events, name, selected) { SetByOthers = setByOthers };

        // Registered before the first request, so that the cleanup after the test clears it even when a request fails.
        ImmutableInterlocked.Update(ref _activePoints, points => points.Add(point));
        try
        {
            await Task.WhenAll(point.Servers.Select(s => SendOrThrowAsync(s, HttpMethod.Put, GetPathBelowRoot(name), cancellationToken))).ConfigureAwait(false);
        }
        catch
        {
            await TryClearAsync(point).ConfigureAwait(false);
            throw;
        }

        Announce(point);
        var held = new HeldFailurePoint(this, point);
        point.Held = topology.TryHold(held) ? held : null;
        return point;
    }

    public async Task<IReadOnlyList<string>> ListAsync(ArangoServer server, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(server);
        var response = await SendOrThrowAsync(server, HttpMethod.Get, "failat/all", cancellationToken).ConfigureAwait(false);
        return response.Json is JsonArray names ? [.. names.Select(n => n!.ToString()).Order(StringComparer.Ordinal)] : [];
    }

    public async Task ClearAsync(ServerSelection? servers, CancellationToken cancellationToken)
    {
        while (servers is null && _requestPoints.TryDequeue(out var requestPoint))
        {
            await requestPoint.DisposeAsync().ConfigureAwait(false);
        }

        var clearedServers = SelectRunning(servers);
        if (clearedServers.Exists(server => getStartupPoints(server.Role).Count > 0))
        {
            topology.ThrowIfTestShares("Clearing the failure points of the startup options");
        }

        await Task.WhenAll(clearedServers.Select(server => ClearAllAsync(server, cancellationToken))).ConfigureAwait(false);
        var clearedPoints = _activePoints.FindAll(point => point.Servers.All(clearedServers.Contains));
        ImmutableInterlocked.Update(ref _activePoints, points => points.RemoveRange(clearedPoints));
        foreach (var held in clearedPoints.Select(point => point.Held).OfType<HeldFailurePoint>())
        {
            topology.ReleaseIfOwner(held);
        }
    }

    public Task ResetRaceControlAsync(ServerSelection? servers, CancellationToken cancellationToken) =>
        Task.WhenAll(SelectRunning(servers).Select(server => DeleteIfSupportedAsync(server, "raceControl", cancellationToken)));

    public async Task<CrashReport> CrashAsync(ArangoServer server, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(server);
        topology.ThrowIfTestShares($"A crash of {server.Name}");
        using var expectedCrash = topology.CrashReports.Expect(server.Instance);
        try
        {
            var response = await server.SendAsync(HttpMethod.Put, $"{DebugRoot}/crash", null, cancellationToken).ConfigureAwait(false);
            if (response.Status is not (404 or 405 or 501))
            {
                throw CreateException(server, "PUT", "crash", response);
            }

            // A release build lacks the route, with which the server would send itself this signal.
            await server.Instance.SignalAsync(ProcessSignal.Kill, cancellationToken).ConfigureAwait(false);
        }
        catch (ArangoRequestException)
        {
            // Expected: the connection breaks when the server crashes.
        }

        return await expectedCrash.WaitAsync(null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Clears all failure points that are still set, so that none of them disturbs the cleanup.</summary>
    /// <returns>Descriptions of those that the test has set. The others are set again for the next test.</returns>
    internal async Task<IReadOnlyList<string>> UndoAsync(CancellationToken cancellationToken)
    {
        var remainingPoints = _activePoints;
        var requests = remainingPoints.Select(point => point.Held?.TurnOffAsync(cancellationToken) ?? point.ClearAsync(cancellationToken));
        await Task.WhenAll(requests).ConfigureAwait(false);
        await RestoreStartupPointsAsync(cancellationToken).ConfigureAwait(false);
        return [.. remainingPoints.Where(point => point.Held is null).Select(point => $"{point} cleared")];
    }

    internal bool IsCleared(FailurePoint point) => !_activePoints.Contains(point);

    /// <summary>Sets a point that was set before, on those of the servers that are running.</summary>
    internal async Task SetAgainAsync(FailurePoint point, IEnumerable<ArangoServer> servers, CancellationToken cancellationToken)
    {
        ImmutableInterlocked.Update(ref _activePoints, points => points.Remove(point).Add(point));
        point.AllowClearing();
        var requests = servers.Where(server => server.State == InstanceState.Running)
            .Select(server => SendOrThrowAsync(server, HttpMethod.Put, GetPathBelowRoot(point.Name), cancellationToken));
        await Task.WhenAll(requests).ConfigureAwait(false);
        Announce(point);
    }

    /// <summary>Clears a point because its handle asks for that.</summary>
    internal Task ClearAsync(FailurePoint point, CancellationToken cancellationToken)
    {
        if (point.Held is not { } held)
        {
            return ClearOnServersAsync(point, cancellationToken);
        }

        if (point.IsHandleOfCore)
        {
            topology.ReleaseIfOwner(held);
        }
        else
        {
            topology.ReleaseByHandle(held);
        }

        return held.TurnOffAsync(cancellationToken);
    }

    internal async Task ClearOnServersAsync(FailurePoint point, CancellationToken cancellationToken)
    {
        // After the point was cleared with all others, somebody else may have set it again.
        if (IsCleared(point) && point.Servers.Any(server => server.IsExternal))
        {
            return;
        }

        var servers = point.Servers.Except(point.SetByOthers).ToList();
        await Task.WhenAll(servers.Select(server => ClearOnServerAsync(server, point.Name, cancellationToken))).ConfigureAwait(false);
        ImmutableInterlocked.Update(ref _activePoints, points => points.Remove(point));
        foreach (var server in point.SetByOthers)
        {
            NoteLeftAlone(server, point.Name);
        }

        foreach (var server in servers)
        {
            topology.Events.Append(new FaultChanged($"failure point {point.Name} cleared") { Instance = server.Name });
        }
    }

    internal async Task ClearOnServerAsync(ArangoServer server, string name, CancellationToken cancellationToken)
    {
        if (server.State == InstanceState.Suspended)
        {
            throw new FailurePointException($"The failure point {name} cannot be cleared while {server.Name} is suspended; resume it first.");
        }

        if (server.State == InstanceState.Running)
        {
            await SendOrThrowAsync(server, HttpMethod.Delete, GetPathBelowRoot(name), cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The test, or the cleanup of its own point with the same name, may have cleared them.</summary>
    private Task<ArangoResponse[]> RestoreStartupPointsAsync(CancellationToken cancellationToken) => Task.WhenAll(
        from server in allServers
        where server is { State: InstanceState.Running, IsExternal: false }
        from name in getStartupPoints(server.Role)
        select SendOrThrowAsync(server, HttpMethod.Put, GetPathBelowRoot(name), cancellationToken));

    /// <summary>An emulator that stands in for a build without failure points skips the test instead, whatever the name is.</summary>
    private async Task ThrowIfIneffectiveAsync(IReadOnlyList<ArangoServer> servers, string name, CancellationToken cancellationToken)
    {
        if (servers.Any(server => server.Arangod.IsEmulator)
            && EmulatedFailurePoints.FindProblem(name, [.. servers.Select(server => server.Role)]) is { } problem
            && await AreAvailableAsync(cancellationToken).ConfigureAwait(false))
        {
            throw new FailurePointException(problem);
        }
    }

    private void Announce(FailurePoint point)
    {
        foreach (var server in point.Servers)
        {
            topology.Events.Append(new FaultChanged($"failure point {point.Name} set") { Instance = server.Name });
        }

        if (point.Servers.Any(server => server.Arangod.IsEmulator) && EmulatedFailurePoints.FindWarning(point.Name) is { } warning)
        {
            topology.Events.Append(new Note(warning) { IsWarning = true });
        }
    }

    private async Task TryClearAsync(FailurePoint point)
    {
        try
        {
            await point.ClearAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (e is FailurePointException or ArangoRequestException or InstanceCrashedException)
        {
            // The caller gets the reason why the point could not be set. The point stays registered if it may still be cleared later.
            if (_available != true)
            {
                ImmutableInterlocked.Update(ref _activePoints, points => points.Remove(point));
            }
        }
    }

    private List<ArangoServer> SelectRunning(ServerSelection? servers) =>
        [.. (servers ?? ServerSelection.Running).SelectFrom(allServers).Where(server => server.State == InstanceState.Running)];

    private bool IsOwn(ArangoServer server, string name) =>
        _activePoints.Exists(point => point.Name == name && point.Servers.Except(point.SetByOthers).Contains(server));

    private void NoteLeftAlone(ArangoServer server, string name) =>
        topology.Events.Append(new Note($"the failure point {name} is left alone: others may have set it") { Instance = server.Name });

    private async Task ClearAllAsync(ArangoServer server, CancellationToken cancellationToken)
    {
        if (!server.IsExternal)
        {
            await DeleteIfSupportedAsync(server, "failat", cancellationToken).ConfigureAwait(false);
            return;
        }

        if (!await AreAvailableAsync(cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        foreach (var name in await ListAsync(server, cancellationToken).ConfigureAwait(false))
        {
            if (IsOwn(server, name))
            {
                await ClearOnServerAsync(server, name, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                NoteLeftAlone(server, name);
            }
        }
    }

    /// <summary>A build without the route has nothing to clear. To skip the test from a <c>finally</c> would hide its failure.</summary>
    private async Task DeleteIfSupportedAsync(ArangoServer server, string path, CancellationToken cancellationToken)
    {
        try
        {
            await SendOrThrowAsync(server, HttpMethod.Delete, path, cancellationToken).ConfigureAwait(false);
        }
        catch (FailurePointException e) when (TestSkippedException.Skips(e))
        {
            topology.Events.Append(new Note($"there was nothing to clear: {e.Message}") { Instance = server.Name });
        }
    }

    // The whole name, including "::", is one segment of the path.
    private static string GetPathBelowRoot(string name) => ApiRoute.Of("failat", name);

    private async Task<ArangoResponse> SendOrThrowAsync(ArangoServer server, HttpMethod method, string path, CancellationToken cancellationToken)
    {
        var response = await server.SendAsync(method, $"{DebugRoot}/{path}", null, cancellationToken).ConfigureAwait(false);
        if (response.IsSuccess)
        {
            _available = true;
            return response;
        }

        throw CreateException(server, method.Method, path, response);
    }

    private FailurePointException CreateException(ArangoServer server, string method, string path, ArangoResponse response)
    {
        if (response.Status is 404 or 501)
        {
            if (path.StartsWith("failat", StringComparison.Ordinal))
            {
                _available ??= false;
            }

            var remedy = topology.ServerDescription.Contains("emulator", StringComparison.Ordinal)
                ? "start the emulator with the startup option emulator.failure-tests=true"
                : "use a build made with USE_FAILURE_TESTS (and for raceControl USE_MAINTAINER_MODE)";
            return new FailurePointException(new TestSkippedException(
                $"{server.Name} runs {topology.ServerDescription}, a build without its debug interface "
                + $"({method} {DebugRoot}/{path}: {response}). To enable it, {remedy}."));
        }

        return new FailurePointException($"{method} {DebugRoot}/{path} at {server.Name}: {response}.");
    }
}
