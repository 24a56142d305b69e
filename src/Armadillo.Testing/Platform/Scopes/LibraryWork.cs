namespace Armadillo.Testing.Callbacks;

/// <summary>Marks the probes and preparations of this library, so that their requests are not taken for those of a test.</summary>
internal static class LibraryWork
{
    private static readonly AsyncLocal<bool> _isCurrent = new();
    private static readonly AsyncLocal<bool> _isPolling = new();

    /// <summary>Whether the calling code is such work.</summary>
    public static bool IsCurrent => _isCurrent.Value;

    /// <summary>Whether the calling code sends so many requests that they would push those of the test out of the log.</summary>
    public static bool IsPolling => _isPolling.Value;

    /// <summary>Marks the rest of the calling async method, and everything that it calls.</summary>
    public static void Enter() => _isCurrent.Value = true;

    /// <summary>Like <see cref="Enter"/>, for work whose requests are not logged at all.</summary>
    public static void EnterPolling()
    {
        Enter();
        _isPolling.Value = true;
    }
}
