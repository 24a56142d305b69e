namespace Armadillo.Testing.Kits;

/// <summary>Asks one server whether a connection is waiting for a lock.</summary>
/// <param name="Server">The name of the instance.</param>
/// <param name="IsWaitingAsync">Gets the server's number for the connection.</param>
internal sealed record LockProbe(string Server, Func<long, CancellationToken, Task<bool>> IsWaitingAsync);

/// <summary>Gives the core the lock probes of one kit.</summary>
/// <param name="List">Returns a probe for each server of the kit in the current topology.</param>
internal sealed record KitLockProbes(Func<IEnumerable<LockProbe>> List);
