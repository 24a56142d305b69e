using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps;

/// <summary>A command that a copy has given to a fake.</summary>
/// <param name="Service">The name of the interface.</param>
/// <param name="Method">The name of the method.</param>
/// <param name="Arguments">Its arguments.</param>
internal sealed record FakeCall(string Service, string Method, IReadOnlyList<Field> Arguments)
{
    /// <summary>When it was given, as a timestamp of the system.</summary>
    public long Timestamp { get; init; } = Stopwatch.GetTimestamp();
}

/// <summary>Calls to a fake that cannot be compared, or not completely.</summary>
/// <param name="Service">The name of the interface.</param>
/// <param name="Text">Names the calls and the reason.</param>
internal sealed record FakeGap(string Service, string Text)
{
    /// <summary>The method whose calls are missing from some runs; null when all runs have the same.</summary>
    public string? UnreliableMethod { get; init; }

    public static FakeGap Of(Type service, string reason) => new(Name(service), $"the calls to {Name(service)}, because {reason}");

    public static string Name(Type type) => type.IsGenericType
        ? $"{type.Name.Split('`')[0]}<{string.Join(",", type.GetGenericArguments().Select(Name))}>"
        : type.Name;
}

/// <summary>Collects the calls to the fakes of some applications until it is disposed. Safe for use from several threads.</summary>
internal sealed class FakeCallLog : IDisposable
{
    /// <summary>The copy that the calling code works for. A worker has none, or one that has responded.</summary>
    private static readonly AsyncLocal<RunningCopy?> _copy = new();

    private readonly List<ApplicationFakes> _applications;
    private readonly ConcurrentQueue<FakeCall> _calls = [];
    private readonly ConcurrentDictionary<FakeGap, bool> _gapsOfRun = [];
    private readonly HashSet<FakeGap> _gaps = [];

    public FakeCallLog(IEnumerable<ApplicationFakes> applications)
    {
        _applications = [.. applications];
        _applications.ForEach(application => application.Log = this);
    }

    /// <summary>What the runs that were read have left out.</summary>
    public IEnumerable<FakeGap> Gaps =>
        _gaps.Union(_applications.SelectMany(application => application.Unwatched)).OrderBy(gap => gap.Text, StringComparer.Ordinal);

    /// <summary>Runs a copy, whose calls are compared until it has responded.</summary>
    public static async Task<T> FollowAsync<T>(Func<Task<T>> sendAsync)
    {
        var copy = _copy.Value = new RunningCopy();
        try
        {
            return await sendAsync().ConfigureAwait(false);
        }
        finally
        {
            copy.HasResponded = true;
        }
    }

    public void Add(FakeGap gap) => _gapsOfRun[gap] = true;

    public void Add(Type service, MethodInfo method, FakeArguments arguments)
    {
        var name = FakeGap.Name(service);
        var calls = $"the calls to {name}.{method.Name}";
        if (_copy.Value is not { HasResponded: false })
        {
            // Nothing on the connections shows when such work has ended, and a race cannot hold it.
            Add(new FakeGap(name, $"{calls}, because they are made in the background") { UnreliableMethod = method.Name });
            return;
        }

        if (arguments.HasCode)
        {
            Add(new FakeGap(name, $"{calls}, because they pass a delegate"));
            return;
        }

        if (arguments.Unreadable is { } argument)
        {
            Add(new FakeGap(name, $"the argument {argument} of {name}.{method.Name}, which cannot be read safely"));
        }

        _calls.Enqueue(new FakeCall(name, method.Name, arguments.Fields));
    }

    /// <summary>Forgets the run before, and what its reset has caused.</summary>
    public void BeginRun()
    {
        _calls.Clear();
        _gapsOfRun.Clear();
    }

    /// <summary>Returns the calls of the run so far.</summary>
    public List<FakeCall> Read()
    {
        _gaps.UnionWith(_gapsOfRun.Keys);
        return [.. _calls];
    }

    public void Dispose() => _applications.ForEach(application => application.Log = null);

    private sealed class RunningCopy
    {
        public volatile bool HasResponded;
    }
}
