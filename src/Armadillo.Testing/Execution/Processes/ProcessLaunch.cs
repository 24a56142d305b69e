namespace Armadillo.Testing;

/// <summary>Everything a launcher needs to start one process. Immutable; nothing in it is decided later.</summary>
internal sealed record ProcessLaunch
{
    /// <summary>Name used in messages and in the environment marker of the process, for example <c>dbserver-2</c>.</summary>
    public required string Name { get; init; }

    /// <summary>Path of the program. A relative path is taken from the current directory; a bare name is looked up on PATH.</summary>
    public required string FileName { get; init; }

    /// <summary>Arguments, passed as they are: no shell, no quoting. Default: none.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>Working directory. It must exist, and core files are written there.</summary>
    public required string WorkingDirectory { get; init; }

    /// <summary>
    /// The complete environment of the process. What is not listed is not set; nothing is inherited. The launcher adds one
    /// variable, <c>ARMADILLO_INSTANCE</c>, by which it recognizes the descendants of the process.
    /// </summary>
    public required IReadOnlyDictionary<string, string> Environment { get; init; }

    /// <summary>File that standard output is appended to; created when missing.</summary>
    public required string StandardOutputPath { get; init; }

    /// <summary>File that standard error is appended to; created when missing. May equal <see cref="StandardOutputPath"/>.</summary>
    public required string StandardErrorPath { get; init; }

    /// <summary>Whether the test host appends to <see cref="StandardErrorPath"/>, too. Default: no.</summary>
    public bool SharesErrorFile { get; init; }

    /// <summary>Limits of the process. Default: those of the test host.</summary>
    public ProcessLimits Limits { get; init; } = ProcessLimits.None;

    /// <summary>Whether it gets a restricted token on Windows. Default: no.</summary>
    public bool DropAdministratorRights { get; init; }

    /// <summary>The container to start it in. Default: none.</summary>
    public ContainerLaunch? Container { get; init; }
}

/// <summary>The resource limits of one process. <see langword="null"/> means the limit of the test host.</summary>
public sealed record ProcessLimits
{
    /// <summary>No limit is changed.</summary>
    public static ProcessLimits None { get; } = new();

    /// <summary>The largest core file in bytes; <see cref="long.MaxValue"/> is unlimited, 0 writes none.</summary>
    public long? CoreBytes { get; init; }

    /// <summary>Open files (RLIMIT_NOFILE), at least 1. The launch fails if it is above the hard limit of the host.</summary>
    public long? OpenFiles { get; init; }

    /// <summary>The address space in bytes (RLIMIT_AS). Not usable for sanitizer builds and .NET applications.</summary>
    public long? AddressSpaceBytes { get; init; }

    /// <summary>The niceness, -20 (highest priority) to 19 (lowest). Below 0 needs privileges.</summary>
    public int? Nice { get; init; }
}

/// <summary>
/// The exception that is thrown when a process cannot be started. The message names the executable, the reason and the fix.
/// </summary>
public sealed class ProcessLaunchException : Exception
{
    /// <summary>Creates the exception with its message.</summary>
    public ProcessLaunchException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception with its message and cause.</summary>
    public ProcessLaunchException(string message, Exception innerException)
        : base(message, innerException)
    {
    }
}
