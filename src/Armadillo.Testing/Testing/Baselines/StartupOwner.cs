using Armadillo.Testing.Hosts;

namespace Armadillo.Testing.Baselines;

/// <summary>The test that has a topology to itself, and so may start an application that later tests share.</summary>
internal sealed class StartupOwner
{
    /// <summary>The name of the test; null for the tests that run without an adapter.</summary>
    public string? Test { get; init; }

    /// <summary>Finds the applications that the test shares with others; null without an adapter or without inference.</summary>
    public ISharedApplications? Search { get; init; }

    public required Action<string> Report { get; init; }

    public CancellationToken CancellationToken { get; init; }
}
