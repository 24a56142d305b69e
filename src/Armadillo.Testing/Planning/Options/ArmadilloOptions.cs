using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing;

/// <summary>Options for all topologies of one service container.</summary>
public sealed class ArmadilloOptions
{
    /// <summary>A minute becomes 16 hours. Not infinite, because a timer has a limit.</summary>
    private const double DebuggerTimeoutMultiplier = 1000;

    /// <summary>The directory below which topologies get their directories. Default: the system's temporary directory.</summary>
    public string? RootDirectory { get; set; }

    /// <summary>What happens to a topology's directory after the stop. Default: deleted after a clean run.</summary>
    public Retention Retention { get; set; } = Retention.DeleteWhenClean;

    /// <summary>
    /// The maximum number of kept directories across all runs in <see cref="RootDirectory"/>, from 0 to 10000. A new run deletes the oldest
    /// ones, but never one that is in use. Default: 20.
    /// </summary>
    public int MaxKeptDirectories { get; set; } = 20;

    /// <summary>
    /// The factor applied to every timeout, above 0 and at most 100. Raise it for sanitizer builds, valgrind and slow machines. Default: 1.
    /// </summary>
    public double TimeoutMultiplier { get; set; } = 1;

    /// <summary>
    /// The time limit for everything that this service container does, measured from the first topology. Not multiplied. Default: infinite.
    /// </summary>
    public TimeSpan RunTimeout { get; set; } = Timeout.InfiniteTimeSpan;

    /// <summary>The range of the ports that instances get, within 1024 to 65535. Default: 20000 to 32767.</summary>
    public PortRange Ports { get; set; } = PortRange.Default;

    /// <summary>The number of log lines kept in memory for each instance, 10 to 100000. Default: 500. The files keep all lines.</summary>
    public int LogLinesInMemory { get; set; } = 500;

    /// <summary>The options for the evidence that is collected when a server crashes.</summary>
    public CrashOptions Crashes { get; set; } = new();

    /// <summary>Timeouts and limits for all instances, which override those in their specs.</summary>
    public LifecycleOptions Lifecycle { get; set; } = new();

    /// <summary>The options for the container engine.</summary>
    public ContainerOptions Containers { get; set; } = new();

    /// <summary>
    /// When the start of a topology prints the process IDs of its servers and waits for a debugger. With a pause, all timeouts of this
    /// library are multiplied by 1,000, and <see cref="RunTimeout"/> is infinite. Default: never.
    /// </summary>
    /// <remarks>With an adapter, a pause also disables xUnit's <c>Timeout</c> and NUnit's <c>[CancelAfter]</c>.</remarks>
    public DebuggerPause PauseForDebugger { get; set; }

    /// <summary>How processes are started. Default: the best way that the system offers.</summary>
    public ProcessLauncherKind Launcher { get; set; } = ProcessLauncherKind.Automatic;

    /// <summary>
    /// The sweeps that run on the writing requests of the tests: <c>races</c>, <c>lost-responses</c>, or both, separated by a comma.
    /// A failed test still fails such a run, unless replays have called its fakes. Default: none.
    /// </summary>
    /// <remarks>
    /// <para>
    /// Of the requests that have the same route, send the same statements with the same outcomes, and change the same columns, only one is
    /// swept. It races against itself in the orders with one preemption and in five free runs. For GraphQL, all mutations below one root
    /// field count as one route, and so do all persisted operations together.
    /// </para>
    /// <para>
    /// Two requests of one test race if one writes a table, or a group of keys, that the other uses. Only the tables that a reader's
    /// statements name count, so a view or a cache in memory hides a conflict. Only the first 50 equivalent pairs of a test are examined.
    /// </para>
    /// <para>
    /// Requests that a test sends at the same time reach the application one after the other, and one that is still running after 5 s is
    /// left out. Work that a background worker does for the original request, but not for its replay, is not swept. With clients other than
    /// Npgsql, MySqlConnector and <c>HttpClient</c>, a worker's statements count as the request's.
    /// </para>
    /// <para>
    /// A request whose first write comes after its response is swept only under the in-memory test server, and only if the write follows at
    /// once. Otherwise it counts as a request without a write, and the report names it as left out only if its status was 202.
    /// </para>
    /// <para>
    /// A fake's method with a result is taken for a query, unless the fake is written by hand and records the call in a list field.
    /// Interfaces of .NET itself and of logging libraries do not count as fakes, except for <c>IEmailSender</c> of ASP.NET Core Identity.
    /// </para>
    /// </remarks>
    public string? Sweep { get; set; }

    /// <summary>The routes that <see cref="Sweep"/> is limited to, such as <c>POST /orders*</c>. Default: all.</summary>
    [ListSetting]
    public IReadOnlyList<string> SweepRoutes { get; set; } = [];

    /// <summary>
    /// The part of the routes and pairs that <see cref="Sweep"/> is limited to, such as <c>2/4</c> for the second of four CI jobs.
    /// Default: all.
    /// </summary>
    /// <remarks>
    /// Routes are assigned by a hash of their names, so the shares are only roughly equal. All methods and variants of one URL pattern stay
    /// in one shard, and a pair goes to the shard of one of its routes. A shard that gets no route passes, unless the whole suite has no
    /// writing request. Findings with one cause are joined only within a shard. If the <c>*</c> of an entry matches routes of several
    /// shards, only a run without shards can tell that the entry is obsolete.
    /// </remarks>
    public string? SweepShard { get; set; }

    /// <summary>
    /// The time that the sweeps of <see cref="Sweep"/> may take together. After it, no further one begins. Default: no limit.
    /// </summary>
    public TimeSpan? SweepTimeLimit { get; set; }

    /// <summary>
    /// The file of the findings that do not fail <see cref="Sweep"/>. Default: <c>accepted-findings.json</c> in the folder of the test
    /// project.
    /// </summary>
    /// <remarks>
    /// <para>
    /// The <c>route</c> <c>POST /orders</c> matches all handlers with that pattern, such as <c>POST /orders [v2]</c>. <c>POST /api/*</c>
    /// matches single routes but no pair, <c>POST /orders + *</c> matches pairs, and <c>*</c> matches everything. A star inside braces or
    /// brackets is not a wildcard. Write <c>{*}</c> for the star that replaces an id in a route without an endpoint.
    /// </para>
    /// <para>
    /// A <c>finding</c> that begins with <c>NeedsRetry</c> is no longer accepted when the retry stops helping. One that begins with
    /// <c>WrongData</c> is accepted whether or not a retry helps.
    /// </para>
    /// </remarks>
    public string? SweepAcceptedFile { get; set; }

    /// <summary>
    /// Whether <see cref="Sweep"/> adds an entry for each new finding to <see cref="SweepAcceptedFile"/>. Such an entry accepts nothing
    /// until somebody gives it a reason. Default: false.
    /// </summary>
    public bool SweepWriteEntries { get; set; }

    /// <summary>
    /// The tables and columns that <see cref="Sweep"/> does not compare, such as <c>logs</c> and <c>users.last_seen</c>. Default: none.
    /// </summary>
    /// <remarks>
    /// The responses of a request that writes only ignored data are still compared. The name of an interface leaves out the calls to its
    /// fake, and the application then gets the fake itself instead of a proxy.
    /// </remarks>
    [ListSetting]
    public IReadOnlyList<string> SweepIgnore { get; set; } = [];

    /// <summary>
    /// Whether the callers of the application repeat a request that has failed, so that the verdict <c>needs retry</c> of
    /// <see cref="Sweep"/> is only a warning. Default: false.
    /// </summary>
    public bool SweepCallerRepeats { get; set; }

    internal bool SweepsSuite => SweepKinds.Parse(Sweep).Count > 0;

    /// <summary>What timeouts are multiplied by.</summary>
    internal double EffectiveTimeoutMultiplier => PauseForDebugger == DebuggerPause.Never ? TimeoutMultiplier : DebuggerTimeoutMultiplier;
}

internal sealed class ArmadilloOptionsValidator : IValidateOptions<ArmadilloOptions>
{
    public ValidateOptionsResult Validate(string? name, ArmadilloOptions options)
    {
        (bool IsWrong, string Problem)[] checks =
        [
            (options.TimeoutMultiplier is not (> 0 and <= 100),
                $"TimeoutMultiplier is {options.TimeoutMultiplier}; it must be more than 0 and at most 100."),
            (options.Ports is not { First: >= 1024, Last: <= 65535 } || options.Ports.Last < options.Ports.First,
                $"Ports is {options.Ports}; both ends must be within 1024 to 65535, the lower one first."),
            (options.RunTimeout <= TimeSpan.Zero && options.RunTimeout != Timeout.InfiniteTimeSpan,
                $"RunTimeout is {options.RunTimeout}; it must be more than zero, or infinite."),
            (!SweepKinds.IsValid(options.Sweep),
                $"Sweep is '{options.Sweep}'; it must be {SweepKinds.Races}, {SweepKinds.LostResponses}, or both, separated by a comma."),
            (SweepShard.TryParse(options.SweepShard) is null,
                $"SweepShard is '{options.SweepShard}'; it must be a number from 1 to the count of shards, and that count, as in 2/4."),
            (options.SweepTimeLimit <= TimeSpan.Zero, $"SweepTimeLimit is {options.SweepTimeLimit}; it must be more than zero."),
            (options.LogLinesInMemory is < 10 or > 100_000,
                $"LogLinesInMemory is {options.LogLinesInMemory}; it must be within 10 to 100000."),
            (options.MaxKeptDirectories is < 0 or > 10_000,
                $"MaxKeptDirectories is {options.MaxKeptDirectories}; it must be within 0 to 10000."),
            (options.Crashes is not { MaxCoreBytes: >= 0, MaxTotalCoreBytes: >= 0, StackTimeout.Ticks: >= 0 },
                "Crashes has a size or a time below 0; 0 is the minimum."),
            (!options.Lifecycle.IsValid, "Lifecycle has a time of zero or a number below 0; only GracePeriod and StartRetries may be 0."),
            (options.PauseForDebugger == DebuggerPause.BeforeStart && !HostPlatform.IsPosix,
                "PauseForDebugger is BeforeStart, which needs a POSIX shell; use AfterStart on Windows."),
            (options.RootDirectory is { } root && !Directory.Exists(root),
                $"RootDirectory is '{options.RootDirectory}', which does not exist. "
                    + "Create it, or remove the option to use the system's temporary directory."),
        ];
        var problems = checks.Where(check => check.IsWrong).Select(check => check.Problem).ToList();
        return problems.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(problems);
    }
}
