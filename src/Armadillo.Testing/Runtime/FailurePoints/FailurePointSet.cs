using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using Armadillo.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.RequestFailures;

namespace Armadillo.Testing.FailurePoints;

/// <summary>
/// The failure points of an application, a server or one database. Get them from <c>FailurePoints</c> of the instance or the database, or
/// as a constructor parameter for code in the test process. A test's points are cleared after the test, and a point that never triggered
/// fails the test.
/// </summary>
public sealed class FailurePointSet
{
    /// <summary>Names of activities contain data, so there may be any number of them.</summary>
    private const int MaxKnownNames = 1000;

    private readonly IFailurePointTarget? _target;
    private readonly RequestScope? _requests;
    private readonly ConcurrentDictionary<string, bool> _passedNames = [];
    private ImmutableList<ActiveFailurePoint> _points = [];
    private IServerFailurePoints? _server;

    /// <param name="target">The process that has named points; null for a database.</param>
    /// <param name="requests">The requests that points can select; null for the test process.</param>
    internal FailurePointSet(IFailurePointTarget? target, RequestScope? requests) => (_target, _requests) = (target, requests);

    /// <summary>Raised for each caller, before a point triggers for it.</summary>
    internal event Action<FailurePointHit>? Passed;

    /// <summary>The points that were set and not removed, including those that are cleared.</summary>
    internal IReadOnlyList<ActiveFailurePoint> Points => _points;

    private IFailurePointTarget Target => _target ?? throw new NotSupportedException(
        "The points of a database select requests, as in SetAsync(Requests.Commit, …). Set a named point on the server's instance.");

    /// <summary>
    /// Sets a failure point, which applies to every caller that arrives after this call. An application does not have to be running.
    /// </summary>
    /// <param name="name">The name of the point in the code. For an application, a trailing <c>*</c> matches any suffix.</param>
    /// <param name="fail">The action, for example <c>Fail.Crash.Once()</c>, or <c>Fail.Enable()</c> for a point of a server.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <exception cref="InvalidOperationException">The instance has no failure points, or cannot set this one now.</exception>
    /// <exception cref="NotSupportedException">The instance does not support the action or mode that the message names.</exception>
    public async Task<ActiveFailurePoint> SetAsync(string name, Fail fail, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(fail);
        cancellationToken.ThrowIfCancellationRequested();
        if (fail.Action is FailAction.Disconnect or FailAction.LoseResponse or FailAction.Error or FailAction.SlowStatement)
        {
            throw new NotSupportedException(
                $"A named point cannot have the action '{fail}'. Select requests, as in SetAsync(Requests.Writing(\"{name}\"), …).");
        }

        return _server is { } server
            ? await SetOnServerAsync(server, name, fail, cancellationToken).ConfigureAwait(false)
            : Set(name, fail, hit => hit.Name == name || (name is [.., '*'] && hit.Name.StartsWith(name[..^1], StringComparison.Ordinal)));
    }

    /// <summary>
    /// Sets a failure point at some requests to the server, as it is shipped. The fixture needs <c>[ObserveConnections]</c>. The point sees
    /// the requests of tests and applications that begin after this call, and never those of the library's health checks and resets.
    /// </summary>
    /// <param name="requests">The requests, for example <c>Requests.Writing("orders")</c>.</param>
    /// <param name="fail">
    /// An error from the kit or from <see cref="HttpErrors"/>, or one of <c>Fail.Delay</c>, <c>Pause</c>, <c>Disconnect</c>,
    /// <c>SlowStatement</c>, <c>LoseResponse</c> and <c>Crash</c>. Modes such as <c>AfterSkipping</c> count statements, of which a request
    /// may have several.
    /// </param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <exception cref="InvalidOperationException">
    /// The connections are not observed, or the point would disturb other tests. The message has the remedy.
    /// </exception>
    /// <exception cref="NotSupportedException">The server has no such error, or the action is for the points of an application.</exception>
    /// <exception cref="TestSkippedException">
    /// The action is a crash, and the library has not started the server; or the server's version never raises the error.
    /// </exception>
    [OverloadResolutionPriority(-1)]
    public Task<ActiveFailurePoint> SetAsync(Requests requests, Fail fail, CancellationToken cancellationToken = default)
    {
        // Not an async method, so that the point can follow the execution context of the caller.
        var point = SetAtRequests(requests, fail, isForOneAction: false, cancellationToken);
        return point.Scope.PrepareAsync(point, cancellationToken);
    }

    /// <summary>
    /// Runs an action with a failure point at its requests, including those of the HTTP requests that it sends to an application in the
    /// test process. Background work is left alone, and the point is cleared afterwards.
    /// </summary>
    /// <remarks>
    /// Other processes and some drivers do not show their callers. All their requests during the action can hit the point, and the test
    /// fails if the idle system repeats the request that has hit it.
    /// </remarks>
    /// <param name="requests">The requests, for example <c>Requests.Commit</c>.</param>
    /// <param name="fail">What happens to them, as for <see cref="SetAsync(Requests, Fail, CancellationToken)"/>.</param>
    /// <param name="action">The action. Its exception is passed on.</param>
    /// <returns>The cleared point, which still has its hits.</returns>
    public Task<ActiveFailurePoint> SetDuringAsync(Requests requests, Fail fail, Func<Task> action)
    {
        ArgumentNullException.ThrowIfNull(action);
        return SetDuringAsync(requests, fail, _ => action());
    }

    /// <summary>Runs an action with a failure point at its requests. The action gets the point, for example to release a pause.</summary>
    /// <inheritdoc cref="SetDuringAsync(Requests, Fail, Func{Task})"/>
    public async Task<ActiveFailurePoint> SetDuringAsync(Requests requests, Fail fail, Func<ActiveFailurePoint, Task> action)
    {
        ArgumentNullException.ThrowIfNull(action);
        var point = SetAtRequests(requests, fail, isForOneAction: true, CancellationToken.None);
        await using (point.ConfigureAwait(false))
        {
            await point.Scope.PrepareAsync(point, CancellationToken.None).ConfigureAwait(true);
            await action(point).ConfigureAwait(false);
            return point;
        }
    }

    /// <summary>Connects these points to a server that has its own. For kits.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public void UseServer(IServerFailurePoints server) => _server = server ?? throw new ArgumentNullException(nameof(server));

    internal ActiveFailurePoint Set(string name, Fail fail, Func<FailurePointHit, bool> matches)
    {
        Target.Check(fail);
        return fail.Action == FailAction.Enable
            ? throw new NotSupportedException($"Fail.Enable is for the points of a server. For {Target.Name}, say what the point does.")
            : Add(new ApplicationFailurePoint(name, fail, Target, matches, () => ExplainMiss(name)));
    }

    /// <summary>Clears and forgets points. The callers that they hold get an exception, so that they do no more work.</summary>
    internal async Task RemoveAsync(IReadOnlyList<ActiveFailurePoint> points, CancellationToken cancellationToken)
    {
        ImmutableInterlocked.Update(ref _points, all => all.RemoveRange(points));
        foreach (var point in points.OfType<ApplicationFailurePoint>())
        {
            var message = $"The test that set the failure point '{point.Name}' has ended.";
            point.Clear(ApplicationFailurePoint.Compose(TestHostClient.Throw, message));
        }

        await Task.WhenAll(points.Select(point => point.ClearAsync(cancellationToken))).ConfigureAwait(false);
    }

    /// <summary>Returns the response to a caller. The oldest point that acts decides.</summary>
    internal Task<string> RespondAsync(FailurePointHit hit, CancellationToken cancellationToken)
    {
        if (_passedNames.Count < MaxKnownNames)
        {
            _passedNames[hit.Name] = true;
        }

        Passed?.Invoke(hit);
        return _points.OfType<ApplicationFailurePoint>().Select(point => point.TryAct(hit, cancellationToken))
            .FirstOrDefault(response => response is not null) ?? Task.FromResult(TestHostClient.Continue);
    }

    private RequestFailurePoint SetAtRequests(Requests requests, Fail fail, bool isForOneAction, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(requests);
        ArgumentNullException.ThrowIfNull(fail);
        cancellationToken.ThrowIfCancellationRequested();
        var scope = _requests ?? throw new InvalidOperationException(
            "These are the named points of the test process. Set a point at requests on their server or database, "
            + "as in fixture[\"db\"].FailurePoints or database.FailurePoints.");
        return scope.Set(requests, fail, isForOneAction);
    }

    private async Task<ActiveFailurePoint> SetOnServerAsync(
        IServerFailurePoints server, string name, Fail fail, CancellationToken cancellationToken)
    {
        Target.CheckAccess();
        var mode = new ServerFailMode(fail, Target.Name);
        if (Target.CurrentRun is null || Target.IsSuspended)
        {
            throw new InvalidOperationException($"The failure point '{name}' cannot be set, because {Target.Name} is not running.");
        }

        if (_points.OfType<ServerFailurePoint>().FirstOrDefault(point => point.IsSet && point.Name == name) is { } other)
        {
            throw new InvalidOperationException($"The {other} is still set, and a server has one mode for each name. Dispose it first.");
        }

        var created = new ServerFailurePoint(name, fail, Target, server);
        await server.SetAsync(name, mode, cancellationToken).ConfigureAwait(false);
        return Add(created);
    }

    private ActiveFailurePoint Add(ActiveFailurePoint point)
    {
        ImmutableInterlocked.Update(ref _points, all => all.Add(point));
        Target.Note($"failure point '{point.Name}' set: {point.Fail}");
        return point;
    }

    private string ExplainMiss(string name) => Spelling.FindNearest(name, _passedNames.Keys) switch
    {
        null => $"No failure point of {Target.Name} was passed. {Target.Advice}".TrimEnd(),
        var nearest when nearest == name => "It was passed, but not while it was set; a restart clears a point without AcrossRestarts.",
        var nearest => $"The nearest name that was passed is '{nearest}'.",
    };
}
