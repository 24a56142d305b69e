using System.Collections.Concurrent;
using System.Collections.Immutable;
using Armadillo.FailurePoints;

namespace Armadillo.Testing.FailurePoints;

/// <summary>
/// The failure points of an application: <c>FailurePoints</c> of its instance, or for code in the test process, what the test class asks
/// for in its constructor. The points of a test are cleared after it, and one that never acted fails it.
/// </summary>
public sealed class FailurePointSet
{
    /// <summary>Names of activities contain data, so there may be any number of them.</summary>
    private const int MaxKnownNames = 1000;

    private readonly IFailurePointTarget _target;
    private readonly ConcurrentDictionary<string, bool> _passedNames = [];
    private ImmutableList<ActiveFailurePoint> _points = [];

    internal FailurePointSet(IFailurePointTarget target) => _target = target;

    /// <summary>Is told of each caller, before a point acts on it.</summary>
    internal event Action<FailurePointHit>? Passed;

    /// <summary>The points that were set and not removed, including those that are cleared.</summary>
    internal IReadOnlyList<ActiveFailurePoint> Points => _points;

    /// <summary>Sets a failure point. It acts on every caller that arrives after this call. The process need not be running.</summary>
    /// <param name="name">The name in the application's code. With <c>*</c> at its end, all names that begin like it.</param>
    /// <param name="fail">What it does, for example <c>Fail.Crash.Once()</c>.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <exception cref="InvalidOperationException">The application has no failure points, or cannot do that.</exception>
    public Task<ActiveFailurePoint> SetAsync(string name, Fail fail, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(fail);
        cancellationToken.ThrowIfCancellationRequested();
        return Task.FromResult(Set(
            name, fail, hit => hit.Name == name || (name is [.., '*'] && hit.Name.StartsWith(name[..^1], StringComparison.Ordinal))));
    }

    internal ActiveFailurePoint Set(string name, Fail fail, Func<FailurePointHit, bool> matches)
    {
        _target.Check(fail);
        var point = new ActiveFailurePoint(name, fail, _target, matches, () => ExplainMiss(name));
        ImmutableInterlocked.Update(ref _points, all => all.Add(point));
        _target.Note($"failure point '{name}' set: {fail}");
        return point;
    }

    /// <summary>Clears and forgets points. The callers that they hold get an exception, so that they do no more work.</summary>
    internal void Remove(IReadOnlyList<ActiveFailurePoint> points)
    {
        ImmutableInterlocked.Update(ref _points, all => all.RemoveRange(points));
        foreach (var point in points)
        {
            point.Clear(ActiveFailurePoint.Compose(TestHostClient.Throw, $"The test that set the failure point '{point.Name}' has ended."));
        }
    }

    /// <summary>Returns the response to a caller. The oldest point that acts decides.</summary>
    internal Task<string> RespondAsync(FailurePointHit hit, CancellationToken cancellationToken)
    {
        if (_passedNames.Count < MaxKnownNames)
        {
            _passedNames[hit.Name] = true;
        }

        Passed?.Invoke(hit);
        return _points.Select(point => point.TryAct(hit, cancellationToken)).FirstOrDefault(response => response is not null)
            ?? Task.FromResult(TestHostClient.Continue);
    }

    private string ExplainMiss(string name) => Spelling.FindNearest(name, _passedNames.Keys) switch
    {
        null => $"No failure point of {_target.Name} was passed. {_target.Advice}".TrimEnd(),
        var nearest when nearest == name => "It was passed, but not while it was set; a restart clears a point without AcrossRestarts.",
        var nearest => $"The nearest name that was passed is '{nearest}'.",
    };
}
