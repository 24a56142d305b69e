using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.ComponentModel;
using Armadillo.FailurePoints;

namespace Armadillo.Testing.FailurePoints;

/// <summary>
/// The failure points of an application or a server. Get them from <c>FailurePoints</c> of its instance, or as a constructor parameter for
/// code in the test process. A test's points are cleared after the test, and a point that never triggered fails the test.
/// </summary>
public sealed class FailurePointSet
{
    /// <summary>Names of activities contain data, so there may be any number of them.</summary>
    private const int MaxKnownNames = 1000;

    private readonly IFailurePointTarget _target;
    private readonly ConcurrentDictionary<string, bool> _passedNames = [];
    private ImmutableList<ActiveFailurePoint> _points = [];
    private IServerFailurePoints? _server;

    internal FailurePointSet(IFailurePointTarget target) => _target = target;

    /// <summary>Raised for each caller, before a point triggers for it.</summary>
    internal event Action<FailurePointHit>? Passed;

    /// <summary>The points that were set and not removed, including those that are cleared.</summary>
    internal IReadOnlyList<ActiveFailurePoint> Points => _points;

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
        return _server is { } server
            ? await SetOnServerAsync(server, name, fail, cancellationToken).ConfigureAwait(false)
            : Set(name, fail, hit => hit.Name == name || (name is [.., '*'] && hit.Name.StartsWith(name[..^1], StringComparison.Ordinal)));
    }

    /// <summary>Connects these points to a server that has its own. For kits.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public void UseServer(IServerFailurePoints server) => _server = server ?? throw new ArgumentNullException(nameof(server));

    internal ActiveFailurePoint Set(string name, Fail fail, Func<FailurePointHit, bool> matches)
    {
        _target.Check(fail);
        return fail.Action == FailAction.Enable
            ? throw new NotSupportedException($"Fail.Enable is for the points of a server. For {_target.Name}, say what the point does.")
            : Add(new ApplicationFailurePoint(name, fail, _target, matches, () => ExplainMiss(name)));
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

    private async Task<ActiveFailurePoint> SetOnServerAsync(
        IServerFailurePoints server, string name, Fail fail, CancellationToken cancellationToken)
    {
        _target.CheckAccess();
        var mode = new ServerFailMode(fail, _target.Name);
        if (_target.CurrentRun is null || _target.IsSuspended)
        {
            throw new InvalidOperationException($"The failure point '{name}' cannot be set, because {_target.Name} is not running.");
        }

        if (_points.OfType<ServerFailurePoint>().FirstOrDefault(point => point.IsSet && point.Name == name) is { } other)
        {
            throw new InvalidOperationException($"The {other} is still set, and a server has one mode for each name. Dispose it first.");
        }

        var created = new ServerFailurePoint(name, fail, _target, server);
        await server.SetAsync(name, mode, cancellationToken).ConfigureAwait(false);
        return Add(created);
    }

    private ActiveFailurePoint Add(ActiveFailurePoint point)
    {
        ImmutableInterlocked.Update(ref _points, all => all.Add(point));
        _target.Note($"failure point '{point.Name}' set: {point.Fail}");
        return point;
    }

    private string ExplainMiss(string name) => Spelling.FindNearest(name, _passedNames.Keys) switch
    {
        null => $"No failure point of {_target.Name} was passed. {_target.Advice}".TrimEnd(),
        var nearest when nearest == name => "It was passed, but not while it was set; a restart clears a point without AcrossRestarts.",
        var nearest => $"The nearest name that was passed is '{nearest}'.",
    };
}
