namespace Armadillo.Testing;

/// <summary>Options for core files, stacks and sanitizer reports.</summary>
public sealed class CrashOptions
{
    /// <summary>
    /// The maximum size of a core file in bytes, unless the server sets <c>ProcessLimits.CoreBytes</c>. Default: 2 GiB. With 0 none is
    /// written, and reports have no stacks.
    /// </summary>
    /// <remarks>
    /// Compressed core files require <c>zstd</c>, <c>lz4</c> or <c>xz</c>. A core file on a different disk than the server's directory is
    /// not moved. Neither is that of a child process in a custom working directory, because it could belong to any process.
    /// </remarks>
    public long MaxCoreBytes { get; set; } = 2L << 30;

    /// <summary>
    /// The maximum total size in bytes of the core files kept below <see cref="ArmadilloOptions.RootDirectory"/>. Default: 8 GiB. The
    /// oldest beyond it are deleted after the next crash.
    /// </summary>
    public long MaxTotalCoreBytes { get; set; } = 8L << 30;

    /// <summary>Whether a server that does not stop in time writes a core file before it is killed. Default: no, only its stacks are read.</summary>
    public bool CoreBeforeKill { get; set; }

    /// <summary>The effect of a sanitizer or valgrind report on the running test. Default: the test fails.</summary>
    /// <remarks>
    /// Reports go to the server's log directory. Existing options in <c>ASAN_OPTIONS</c> and similar environment variables are preserved.
    /// </remarks>
    public SanitizerMode Sanitizers { get; set; } = SanitizerMode.FailTest;

    /// <summary>
    /// Whether gdb is attached to each server at its start to print the stacks after a crash, for machines without core files. This costs
    /// memory and time, and the servers cannot be suspended. Default: false.
    /// </summary>
    /// <remarks>Such servers cannot be checked for leaks. Do not use this for Java or .NET, which handle SIGSEGV themselves.</remarks>
    public bool AttachDebugger { get; set; }

    /// <summary>
    /// The time limit for reading the stacks of a server that has crashed or does not stop. The crash report waits for the stacks; 0
    /// disables reading them. Default: 10 s; multiplied by the option TimeoutMultiplier.
    /// </summary>
    public TimeSpan StackTimeout { get; set; } = TimeSpan.FromSeconds(10);
}

/// <summary>The effect of a sanitizer report.</summary>
public enum SanitizerMode
{
    /// <summary>Fails the test that was running; a report during the stop makes the stop unclean.</summary>
    FailTest,

    /// <summary>Fails the fixture when it stops, with all reports and the tests that were running.</summary>
    FailAtStop,

    /// <summary>The report is only recorded and written to the event log.</summary>
    Report,
}
