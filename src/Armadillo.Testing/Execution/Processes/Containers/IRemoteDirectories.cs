namespace Armadillo.Testing.Processes;

/// <summary>The directories of a server whose container has copies of those on this machine. Each method takes the path here.</summary>
internal interface IRemoteDirectories
{
    /// <summary>Whether <see cref="SaveAsync"/> needs no network, and so suspends a server only briefly.</summary>
    bool AreNearby { get; }

    /// <summary>Writes a directory into an archive. The server must be suspended or have exited.</summary>
    /// <exception cref="InvalidOperationException">The engine refused, or the directory is large or has a symbolic link.</exception>
    Task SaveAsync(string directory, string archive, CancellationToken cancellationToken);

    /// <summary>Replaces a directory of a server that has exited.</summary>
    /// <param name="directory">The directory.</param>
    /// <param name="archive">The result of <see cref="SaveAsync"/>; null to leave the directory empty.</param>
    /// <param name="excludedFiles">The paths below the directory that are left out.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="InvalidOperationException">The engine refused.</exception>
    Task ReplaceAsync(string directory, string? archive, IReadOnlyList<string> excludedFiles, CancellationToken cancellationToken);
}
