namespace Armadillo.Testing.Baselines;

/// <summary>The code that has a topology to itself, and so may start the application whose startup joins the baseline.</summary>
internal sealed class StartupOwner
{
    /// <summary>The name of the test; null for code outside of tests.</summary>
    public string? Test { get; init; }

    /// <summary>False for the set-up of a class, after which the baseline is captured anyway.</summary>
    public required bool Captures { get; init; }

    public required TimeSpan FastPathTimeout { get; init; }

    public required Action<string> Report { get; init; }

    /// <summary>Gets the time that it took to remove the startup of another application.</summary>
    public required Action<TimeSpan> OnApplicationChanged { get; init; }

    public CancellationToken CancellationToken { get; init; }
}
