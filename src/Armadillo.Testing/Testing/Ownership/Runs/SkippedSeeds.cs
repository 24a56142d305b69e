using System.Collections.Concurrent;
using Armadillo.Testing.Hosts;

namespace Armadillo.Testing.Ownership;

/// <summary>
/// Fails the start of a fixture whose <c>OnStartedAsync</c> uses the servers for one topology and not for another, as it does behind a
/// static flag. One of the topologies would lack the seed.
/// </summary>
internal sealed class SkippedSeeds
{
    private static readonly AsyncLocal<Uses?> _current = new();

    private readonly ConcurrentDictionary<Type, (bool, bool)> _firstCalls = [];

    /// <summary>Null for code outside of the method, and for the threads of an application that it has started.</summary>
    private static Uses? Current => ApplicationThreads.Current is null ? _current.Value : null;

    public static void NoteAddress() => Current?.HasAsked = true;

    public static void NoteRequest() => Current?.HasSent = true;

    /// <summary>Forgets the uses so far, which were those of the library.</summary>
    public static void Restart()
    {
        if (_current.Value is { } uses)
        {
            (uses.HasAsked, uses.HasSent) = (false, false);
        }
    }

    /// <summary>Runs the method of a fixture. All instances of its type must have been created in the same way.</summary>
    /// <exception cref="InvalidOperationException">An earlier call has done something else.</exception>
    public async Task RunAsync(Type fixture, Func<Task> onStartedAsync)
    {
        var uses = _current.Value = new Uses();
        await onStartedAsync().ConfigureAwait(false);
        var call = (uses.HasAsked, uses.HasSent);
        if (_firstCalls.GetOrAdd(fixture, call) != call)
        {
            throw new InvalidOperationException($"{fixture.Name}.OnStartedAsync has used the servers in one call and not in another, so "
                + "some servers lack its data. The method is called whenever servers need that data: remove the static flag or cache.");
        }
    }

    private sealed class Uses
    {
        public bool HasAsked { get; set; }

        public bool HasSent { get; set; }
    }
}
