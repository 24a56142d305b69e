using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing.Plans;

/// <summary>The lease of a planned instance. It is released once, by whatever ends the plan or the instance first.</summary>
internal sealed class HeldLease(string instance, IServerLease lease, TimeProvider time)
{
    private static readonly TimeSpan _releaseTimeout = TimeSpan.FromSeconds(60);

    private readonly HashSet<string> _reportedNotes = [];

    private int _isReleased;

    public IServerLease Lease => lease;

    /// <summary>Returns the notes that nobody has reported yet.</summary>
    public List<string> TakeNotes() => [.. lease.Notes.Where(_reportedNotes.Add)];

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
        foreach (var note in TakeNotes())
        {
            ConsoleLine.WriteAlways($"[{instance}] {note}");
        }
    }
}
