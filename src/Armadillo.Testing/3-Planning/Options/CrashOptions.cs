namespace Armadillo.Testing;

/// <summary>Options for core files, stacks and sanitizer reports.</summary>
public sealed class CrashOptions
{
    /// <summary>
    /// Maximum size of a core file in bytes, unless the server sets <c>ProcessLimits.CoreBytes</c>. Default: 2 GiB. With 0 none is written, and reports have no stacks.
    /// </summary>
    public long MaxCoreBytes { get; set; } = 2L << 30;

    /// <summary>Maximum total size in bytes of the core files kept below <see cref="ArmadilloOptions.RootDirectory"/>. Default: 8 GiB. The oldest beyond it are deleted after the next crash.</summary>
    public long MaxTotalCoreBytes { get; set; } = 8L << 30;

    /// <summary>Whether a server that does not stop in time writes a core file before it is killed. Default: no, only its stacks are read.</summary>
    public bool CoreBeforeKill { get; set; }

    /// <summary>What a report of a sanitizer or valgrind does to the test that was running. Default: the test fails.</summary>
    public SanitizerMode Sanitizers { get; set; } = SanitizerMode.FailTest;

    /// <summary>
    /// Whether gdb is attached to each server from its start, to print the stacks at a crash. Default: false. For machines that write no
    /// core files. Costs memory and time for each server, which then cannot be suspended.
    /// </summary>
    public bool AttachDebugger { get; set; }

    /// <summary>
    /// How long a debugger may read stacks, of a crashed server and of one that is killed because it does not stop. Default: 10 s; multiplied
    /// by the option TimeoutMultiplier. The crash report waits for it. With 0 no stacks are read.
    /// </summary>
    public TimeSpan StackTimeout { get; set; } = TimeSpan.FromSeconds(10);
}

/// <summary>What a report of a sanitizer does.</summary>
public enum SanitizerMode
{
    /// <summary>Fails the test that was running; a report during the stop makes the stop unclean.</summary>
    FailTest,

    /// <summary>Fails no test, but the end of the fixture, with all reports and the tests that were running.</summary>
    FailAtStop,

    /// <summary>It is recorded and written to the event log.</summary>
    Report,
}
