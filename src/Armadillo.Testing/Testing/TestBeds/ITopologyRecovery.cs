namespace Armadillo.Testing.TestBeds;

/// <summary>Returns the servers of one test bed to their baseline after a crash, instead of replacing them.</summary>
internal interface ITopologyRecovery
{
    /// <summary>Returns whether fresh servers would lack something that later tests need, and there is a baseline to return to.</summary>
    bool IsWorthwhile(TestBed testBed);

    /// <summary>Restarts and resets the servers. The caller has them to itself, and has accepted the crash.</summary>
    Task RecoverAsync(TestBed testBed, CrashReport crash, CancellationToken cancellationToken);

    /// <summary>Forgets the tests that a crash has interrupted, because their servers have stopped.</summary>
    void Forget();
}
