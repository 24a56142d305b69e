using System.Collections.Concurrent;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hosts;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Fails the start of a fixture whose <c>OnStartedAsync</c> uses the servers for one topology and not for another, as it does behind a
/// static flag. One of the topologies would lack the seed.
/// </summary>
internal sealed class SkippedSeeds
{
    private static readonly AsyncLocal<Call?> _current = new();

    private readonly ConcurrentDictionary<Type, Uses> _firstCalls = [];

    [Flags]
    private enum Uses
    {
        None = 0,
        Address = 1,
        Request = 2,
        Application = 4,
    }

    public static void NoteAddress() => Note(Uses.Address);

    public static void NoteRequest() => Note(Uses.Request);

    /// <summary>Forgets the uses so far, which were those of the library, and watches the applications that it has started.</summary>
    public static void Restart(IEnumerable<ApplicationHost> hosts)
    {
        if (_current.Value is { } call)
        {
            call.Uses = Uses.None;
            call.RequestsByHost = hosts.ToDictionary(host => host, host => host.RequestCount);
        }
    }

    /// <summary>Runs the method of a fixture. All instances of its type must have been created in the same way.</summary>
    /// <exception cref="InvalidOperationException">An earlier call has done something else.</exception>
    public async Task RunAsync(Type fixture, Func<Task> onStartedAsync)
    {
        // While the library replaces a topology, requests count as its own.
        var comparable = LibraryWork.IsCurrent ? ~Uses.Request : ~Uses.None;
        var call = _current.Value = new Call();
        await onStartedAsync().ConfigureAwait(false);
        var uses = call.Uses | (call.RequestsByHost.Any(entry => entry.Key.RequestCount > entry.Value) ? Uses.Application : Uses.None);
        var first = LibraryWork.IsCurrent ? _firstCalls.GetValueOrDefault(fixture, uses) : _firstCalls.GetOrAdd(fixture, uses);
        if ((first & comparable) != (uses & comparable))
        {
            throw new InvalidOperationException($"{fixture.Name}.OnStartedAsync has used the servers in one call and not in another, so "
                + "some servers lack its data. The method is called whenever servers need that data: remove the static flag or cache.");
        }
    }

    /// <summary>The threads of an application that the method has started do not count.</summary>
    private static void Note(Uses use)
    {
        if (ApplicationThreads.Current is null && _current.Value is { } call)
        {
            call.Uses |= use;
        }
    }

    private sealed class Call
    {
        public Uses Uses { get; set; }

        public Dictionary<ApplicationHost, int> RequestsByHost { get; set; } = [];
    }
}
