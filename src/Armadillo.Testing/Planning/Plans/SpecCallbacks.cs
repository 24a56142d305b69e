using System.Collections.Concurrent;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Plans;

/// <summary>Runs the callbacks of a spec. Exceptions name the callback that failed.</summary>
internal sealed class SpecCallbacks(string topology, Deadline deadline, CancellationToken cancellationToken)
{
    /// <summary>The error number ENOSPC, which .NET puts into HResult unchanged.</summary>
    private const int DiskFull = 28;

    private readonly ConcurrentDictionary<string, HeldLease> _leases = new();

    public HeldLease? FindLease(string instance) => _leases.GetValueOrDefault(instance);

    /// <summary>Returns the lease of an instance; null when it needs none.</summary>
    public async Task<HeldLease?> AcquireLeaseAsync(InstanceSpec instance, PlanContext context, TimeProvider time)
    {
        if (instance.AcquireLease is not { } acquire)
        {
            return null;
        }

        var name = instance.IsStartedByCallback
            ? $"The start of '{instance.Name}'"
            : $"The connection to '{instance.Name}' at {instance.External?.Endpoint.Authority ?? "its address"}";
        var lease = await RunAsync(name, token => acquire(context, token)).ConfigureAwait(false);
        return _leases[instance.Name] = new HeldLease(instance.Name, lease, time);
    }

    /// <summary>Releases the leases of a plan that has failed. Its failure matters more than theirs.</summary>
    public Task ReleaseLeasesAsync() => Task.WhenAny(Task.WhenAll(_leases.Values.Select(lease => lease.ReleaseAsync())));

    public Task<T> RunAsync<T>(string name, Func<T> code) => RunAsync(name, _ => Task.FromResult(code()));

    public Task RunAsync(string name, Func<CancellationToken, Task> code) => RunAsync(name, Callback.WithResult(code));

    public async Task<T> RunAsync<T>(string name, Func<CancellationToken, Task<T>> code)
    {
        try
        {
            return await Callback.RunAsync(name, code, deadline, cancellationToken, nameof(TopologySpec.StartTimeout))
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is not (SpecException or TestSkippedException) && !cancellationToken.IsCancellationRequested)
        {
            throw new SpecException($"Topology '{topology}'", [SecretText.Redact(Describe(name, e))], e);
        }
    }

    private static string Describe(string callback, Exception failure) => failure switch
    {
        TimeoutException => failure.Message,
        ProcessLaunchException => failure.Message,
        IOException { HResult: DiskFull } => $"{callback} found the disk full. "
            + $"Free space, or set the option {nameof(ArmadilloOptions.RootDirectory)} to a directory on another disk.",
        _ => $"{callback} threw {failure.GetType().Name}: {failure.Message}",
    };
}
