namespace Armadillo.Testing.Callbacks;

/// <summary>Marks the probes and preparations of this library, so that their requests are not taken for those of a test.</summary>
internal static class LibraryWork
{
    private static readonly AsyncLocal<bool> _isCurrent = new();

    /// <summary>Whether the calling code is such work.</summary>
    public static bool IsCurrent => _isCurrent.Value;

    /// <summary>Marks the rest of the calling async method, and everything that it calls.</summary>
    public static void Enter() => _isCurrent.Value = true;
}
