using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Logs;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing.Plans;

/// <summary>The lease of a planned instance. It is released once, by whatever ends the plan or the instance first.</summary>
internal sealed class HeldLease(string instance, IServerLease lease, TimeProvider time)
{
    private static readonly TimeSpan _releaseTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Those that the start of the topology reports.</summary>
    private readonly List<string> _firstNotes = [.. lease.Notes];

    private int _isReleased;

    public IServerLease Lease => lease;

    public async Task ReleaseAsync()
    {
        if (Interlocked.Exchange(ref _isReleased, 1) == 1)
        {
            return;
        }

        await Callback.RunAsync(
            $"The removal of the test data from '{instance}'",
            _ => lease.DisposeAsync().AsTask(),
            Deadline.After(_releaseTimeout, time),
            CancellationToken.None).ConfigureAwait(false);
        foreach (var note in lease.Notes.Except(_firstNotes))
        {
            ConsoleLine.WriteAlways($"[{instance}] {note}");
        }
    }
}
