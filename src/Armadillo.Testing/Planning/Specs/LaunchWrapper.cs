using Armadillo.Testing.Kits;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing;

/// <summary>A tool that is launched in place of a server and runs it, such as valgrind or rr.</summary>
public sealed record LaunchWrapper
{
    /// <summary>Asks massif for a profile and prints it, or the reason why there is none.</summary>
    private const string PrintHeapProfile =
        """problem=$(vgdb --vgdb-prefix="$1" detailed_snapshot "$2" 2>&1) && ms_print "$2" || echo "$problem" """;

    /// <summary>
    /// The executable: a path, or a bare name that is looked up on PATH. When it is missing, planning fails and names it.
    /// </summary>
    public required string Program { get; init; }

    /// <summary>The wrapper's arguments, which precede the server's executable. Default: none.</summary>
    public Func<PlanContext, IEnumerable<string>> Arguments { get; init; } = static _ => [];

    /// <summary>
    /// A command whose output failure bundles include, to show what the wrapper knows about the running server. Default: none.
    /// </summary>
    public IReadOnlyList<DiagnosticCommand> Diagnostics { get; init; } = [];

    /// <summary>How much slower the server becomes: factor for its start timeout and its grace period, and for those of the whole topology. Default: 1.</summary>
    public double TimeoutMultiplier { get; init; } = 1;

    /// <summary>
    /// Runs servers under valgrind's memcheck, with ten times the timeouts. Its findings are treated like sanitizer reports.
    /// </summary>
    /// <param name="options">Additional options for valgrind, for example <c>--suppressions=/path</c>.</param>
    public static LaunchWrapper Valgrind(params IReadOnlyList<string> options) => new()
    {
        Program = "valgrind",
        TimeoutMultiplier = 10,
        Arguments = plan => ["--leak-check=full", "--num-callers=40", $"--log-file={Path.Combine(plan.Self.Directories.Log, "valgrind.%p.log")}", .. options],
    };

    /// <summary>
    /// Runs servers under valgrind's heap profiler massif, with ten times the timeouts. Failure bundles then say which functions have allocated
    /// the server's memory. At its end the server writes <c>heap.PID.massif</c> to its log directory, for <c>ms_print</c>.
    /// </summary>
    /// <param name="options">Additional options for massif, for example <c>--depth=60</c>.</param>
    public static LaunchWrapper Massif(params IReadOnlyList<string> options) => new()
    {
        Program = "valgrind",
        TimeoutMultiplier = 10,
        Arguments = plan =>
        [
            "--tool=massif",
            $"--massif-out-file={Path.Combine(plan.Self.Directories.Log, "heap.%p.massif")}",
            $"--vgdb-prefix={Path.Combine(plan.Self.Directories.Temporary, "vgdb")}",
            .. options,
        ],

        // Without symbols, as in a static release build, valgrind does not find the allocator, but it sees the pages taken from the system.
        ProgramArguments = program => ProgramFile.HasSymbols(program) ? [] : ["--pages-as-heap=yes"],
        Diagnostics =
        [
            new("sh", "-c", PrintHeapProfile, "sh", "{temp}/vgdb", "{directory}/heap.massif") { Title = "heap profile" },
        ],
    };

    /// <summary>
    /// Records servers with rr, so that <c>rr replay</c> runs the failure again in a debugger; five times the timeouts. Needs a processor that rr
    /// supports, and access to its counters; otherwise rr exits at once and the crash report has its message. A server that is killed leaves a
    /// recording that cannot be replayed.
    /// </summary>
    public static LaunchWrapper Rr() => new()
    {
        Program = "rr",
        TimeoutMultiplier = 5,
        Arguments = plan => ["record", $"--output-trace-dir={Path.Combine(plan.Self.Directories.Root, "recording")}"],
    };

    /// <summary>Arguments that depend on the server's program; they follow the others.</summary>
    private Func<string, IEnumerable<string>> ProgramArguments { get; init; } = static _ => [];

    internal InstanceSpec Wrap(InstanceSpec spec) => spec with
    {
        Program = Program,
        Arguments = plan =>
        {
            var program = FindProgram(spec);
            return [.. Arguments(plan), .. ProgramArguments(program), program, .. spec.Arguments(plan)];
        },
        Diagnostics = [.. spec.Diagnostics, .. Diagnostics],
        TimeoutMultiplier = spec.TimeoutMultiplier * TimeoutMultiplier,
        StartTimeout = spec.StartTimeout * TimeoutMultiplier,
        Stop = spec.Stop with { GracePeriod = spec.Stop.GracePeriod * TimeoutMultiplier, MayKillAtEnd = false },
    };

    /// <summary>Returns the full path, because the wrapper runs in another directory.</summary>
    private static string FindProgram(InstanceSpec spec) => spec.Container is not null
        ? spec.Program is { Length: > 0 } program ? program : throw new SpecException($"Instance '{spec.Name}'", ["Set Program to the server's program in the image; a wrapper cannot run the image's entry point."])
        : ProgramLocator.Find(spec.Program)
        ?? throw new SpecException($"Instance '{spec.Name}'", [$"The program '{spec.Program}' was not found. Give the path of an existing file, or a name that is on PATH."]);
}
