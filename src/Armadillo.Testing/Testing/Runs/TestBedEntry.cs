using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>Enters a test bed. Whoever has it alone first recovers or replaces a topology that the last test has left unusable.</summary>
internal static class TestBedEntry
{
    /// <summary>
    /// Waits until the caller may use the topology, alone or beside others that do not disturb its servers. Call
    /// <see cref="TestBed.Leave"/> afterwards.
    /// </summary>
    /// <exception cref="TopologyUnusableException">It cannot be used, and the options do not ask for a fresh one.</exception>
    public static async Task EnterAsync(this TestBed testBed, bool isShared, CancellationToken cancellationToken)
    {
        while (!await TryEnterAsync(testBed, isShared, cancellationToken).ConfigureAwait(false))
        {
            // Replacing the topology needs exclusive access.
            await TryEnterAsync(testBed, isShared: false, cancellationToken).ConfigureAwait(false);
            testBed.Leave();
        }
    }

    /// <summary>Does what <see cref="EnterAsync"/> does after its wait, for a caller that has the topology to itself already.</summary>
    /// <exception cref="TopologyUnusableException">It cannot be used, and the options do not ask for a fresh one.</exception>
    public static async Task ReplaceIfNeededAsync(this TestBed testBed, CancellationToken cancellationToken)
    {
        testBed.Topology.Parts.Use.IsShared = false;
        if (CrashRecovery.FindIfNeeded(testBed) is { } recovery)
        {
            await recovery.RunAsync(testBed, cancellationToken).ConfigureAwait(false);
        }

        if (testBed.CheckReplacement())
        {
            CrashRecovery.Of(testBed)?.Forget();
            await testBed.ReplaceAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Lets a fixture create what its tests use, between the tests of others. Once for each topology: what an equal fixture has
    /// created is already there. Repeated when a new topology replaces this one.
    /// </summary>
    public static async Task CreateDataAsync(this TestBed testBed, Preparation preparation, CancellationToken cancellationToken)
    {
        if (testBed.Preparations.TryAddPrepared(preparation))
        {
            // There is nothing to create, so there is no need to wait for running tests.
            return;
        }

        await testBed.EnterAsync(isShared: false, cancellationToken).ConfigureAwait(false);
        try
        {
            testBed.Preparations.Add(preparation);
            await testBed.Preparations.RunAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            if (e is InstanceCrashedException)
            {
                // The fixture's tests fail with it.
                testBed.NoteCrashReported();
            }

            testBed.Release(preparation.Fixture);
            throw;
        }
        finally
        {
            testBed.Leave();
        }
    }

    /// <returns>False when the topology must be recovered or replaced, which needs exclusive access.</returns>
    private static async Task<bool> TryEnterAsync(TestBed testBed, bool isShared, CancellationToken cancellationToken)
    {
        await testBed.Access.EnterAsync(isShared, cancellationToken).ConfigureAwait(false);
        testBed.Topology.Parts.Use.IsShared = isShared;
        try
        {
            if (!isShared)
            {
                await testBed.ReplaceIfNeededAsync(cancellationToken).ConfigureAwait(false);
                return true;
            }

            if (CrashRecovery.FindIfNeeded(testBed) is null && !testBed.CheckReplacement())
            {
                return true;
            }
        }
        catch
        {
            testBed.Leave();
            throw;
        }

        testBed.Leave();
        return false;
    }
}
