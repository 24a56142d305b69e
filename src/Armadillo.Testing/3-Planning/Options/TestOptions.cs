using Microsoft.Extensions.Options;

namespace Armadillo.Testing;

/// <summary>What a fixture does for each test. Change it in the fixture's <c>ConfigureServices</c>, or by configuration.</summary>
public sealed class TestOptions
{
    /// <summary>When the log lines that instances wrote during a test are added to its output. Default: when it failed.</summary>
    public LogSliceMode LogSlices { get; set; } = LogSliceMode.OnFailure;

    /// <summary>Maximum number of characters of logs in the output of one test, 1000 to 10 000 000; important lines come first. Default: 64 000.</summary>
    public int MaxLogCharacters { get; set; } = 64_000;

    /// <summary>
    /// Whether a failed test gets a failure bundle: one zip file with a page that shows servers, events and logs on one timeline. Its path is in the output
    /// of the test. Default: yes.
    /// </summary>
    public bool FailureBundles { get; set; } = true;

    /// <summary>
    /// When a fixture serves a page about its running topology on this machine, with live logs and buttons. Its address is printed. Default: never.
    /// </summary>
    public LivePageMode LivePage { get; set; }

    /// <summary>Directory of the failure bundles; the last 50 are kept. Default: <c>TestFailures</c> beside the test assembly.</summary>
    public string? BundleDirectory { get; set; }

    /// <summary>What happens when a test leaves something behind that it created without this library's handles. Default: the test fails.</summary>
    public LeftoverMode Leftovers { get; set; } = LeftoverMode.Fail;

    /// <summary>
    /// Whether each server is compared with its baseline after every reset, by the server's own dump tool. A difference fails the test.
    /// Costs one dump for each test. Default: no.
    /// </summary>
    public bool VerifyReset { get; set; }

    /// <summary>
    /// Whether failure bundles also contain core files and recorded network traffic, up to 1 GB. Both hold secrets. Default: no.
    /// </summary>
    public bool FullBundles { get; set; }

    /// <summary>Whether a test fails when an alert is raised while it runs: an instance that is unhealthy, does not stop or reaches a limit. Default: no.</summary>
    public bool FailOnAlerts { get; set; }

    /// <summary>
    /// Whether a test that has its topology to itself begins only when the servers have nothing left to do of their own, for example when a cluster moves no
    /// shard and all copies are in sync. Default: no.
    /// </summary>
    public bool WaitUntilQuiet { get; set; }

    /// <summary>
    /// How long servers wait for the next run of the same tests after this one has ended. They are fresh: started while this run uses its own. The next run begins with
    /// them at once, unless its spec, programs or environment have changed. Not used in CI. Default: they do not wait.
    /// </summary>
    public TimeSpan? KeepWarm { get; set; }

    /// <summary>Whether the tests run on a CI machine, which has no next run and may wait for all processes to end.</summary>
    internal bool IsCi { get; set; } = Environment.GetEnvironmentVariable("CI") is { Length: > 0 };

    /// <summary>What happens to the tests after a crash. Default: they fail at once with the cause in one line.</summary>
    public CrashBehavior AfterCrash { get; set; } = CrashBehavior.FailFast;

    /// <summary>Which tests share a topology. Default: the tests of one fixture.</summary>
    public TopologySharing Sharing { get; set; } = TopologySharing.Fixture;

    /// <summary>
    /// How many more descriptors a server may have after a test than before it, 0 or more. With more than that the test fails: the server has
    /// probably leaked files or connections. Default: no limit.
    /// </summary>
    public int? MaxNewDescriptors { get; set; }

    /// <summary>How many more TCP sockets a server may have after a test than before it, 0 or more. Default: no limit.</summary>
    public int? MaxNewSockets { get; set; }

    /// <summary>
    /// How much more memory in bytes, without that of files, a server may use after a test than before it, 0 or more. Default: no limit. Servers keep some
    /// memory for later, so choose it well above what one test needs.
    /// </summary>
    public long? MaxNewMemory { get; set; }

    /// <summary>How many more threads a server may have after a test than before it, 0 or more. Default: no limit.</summary>
    public int? MaxNewThreads { get; set; }

    /// <summary>
    /// How many more descriptors a server may have after any later test of a class than after the first one, 0 or more. The test that exceeds
    /// it fails. The first test is not counted, because it lets the server fill its caches and pools. Default: no limit.
    /// </summary>
    public int? MaxNewDescriptorsPerClass { get; set; }

    /// <summary>The same as <see cref="MaxNewDescriptorsPerClass"/> for TCP sockets. Default: no limit.</summary>
    public int? MaxNewSocketsPerClass { get; set; }

    /// <summary>The same as <see cref="MaxNewDescriptorsPerClass"/> for memory in bytes, without that of files. Default: no limit.</summary>
    public long? MaxNewMemoryPerClass { get; set; }

    /// <summary>The same as <see cref="MaxNewDescriptorsPerClass"/> for threads. Default: no limit.</summary>
    public int? MaxNewThreadsPerClass { get; set; }

    /// <summary>
    /// How long servers and applications must do nothing to count as idle, 50 ms to 1 min. Set it above the polling interval of an
    /// application whose polls find work. Default: 300 ms.
    /// </summary>
    public TimeSpan QuietPeriod { get; set; } = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// Limit for a wait for an idle system. After it, a test's wait fails, and the baseline is captured with a warning. Default: 15 s;
    /// multiplied by the option TimeoutMultiplier.
    /// </summary>
    public TimeSpan IdleTimeout { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>Limit for the cleanup of a topology after a test. Default: 60 s; multiplied by the option TimeoutMultiplier.</summary>
    public TimeSpan CleanupTimeout { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Memory in bytes reserved for the start of one instance, when topologies of one assembly start in parallel: a start waits
    /// while the starts in progress need more than is available. Default: 256 MiB.
    /// </summary>
    public long ReservedMemoryPerInstance { get; set; } = 256L * 1024 * 1024;
}

/// <summary>When the instances' log lines of a test are added to its output.</summary>
public enum LogSliceMode
{
    /// <summary>When the test failed.</summary>
    OnFailure,

    /// <summary>Also when it passed.</summary>
    Always,

    /// <summary>Never.</summary>
    Never,
}

/// <summary>When a fixture serves a page about its topology.</summary>
public enum LivePageMode
{
    /// <summary>Never.</summary>
    Never,

    /// <summary>While the topology runs.</summary>
    Always,

    /// <summary>
    /// While the topology runs. A failed test also waits, with its servers as they are, until it is continued: with <c>armadillo continue</c>, or after an hour.
    /// </summary>
    PauseOnFailure,
}

/// <summary>What happens when a test leaves something behind.</summary>
public enum LeftoverMode
{
    /// <summary>The test fails with a list of what it left; the items are removed.</summary>
    Fail,

    /// <summary>The list is written to the output of the test; the items are removed.</summary>
    Report,

    /// <summary>Nothing is checked. Saves a few requests for each test.</summary>
    Ignore,
}

/// <summary>What happens to the tests after a crash.</summary>
public enum CrashBehavior
{
    /// <summary>They fail at once with the cause in one line.</summary>
    FailFast,

    /// <summary>A fresh topology, started before the next test. The crashed one is stopped and its directory kept.</summary>
    FreshTopology,
}

/// <summary>Which tests share a topology.</summary>
public enum TopologySharing
{
    /// <summary>The tests of one fixture, one after another.</summary>
    Fixture,

    /// <summary>Each test gets a new topology. Needs the test framework's assembly attribute.</summary>
    Test,

    /// <summary>
    /// The tests of all fixtures of the assembly with an equal spec and the same <c>ConfigureServices</c>, whose class has the same texts and numbers in its fields. A topology that had a
    /// crash or failed its cleanup is not used again. Needs the test framework's assembly attribute.
    /// </summary>
    EqualSpecs,
}

internal sealed class TestOptionsValidator : IValidateOptions<TestOptions>
{
    private static readonly TimeSpan _longestKeepWarm = TimeSpan.FromDays(1);

    public ValidateOptionsResult Validate(string? name, TestOptions options)
    {
        var classLimits = UsageLimit.ForClass(options);
        var uselessLimit = options.Sharing == TopologySharing.Test && classLimits is [var first, ..] ? first.Option : null;
        (bool IsWrong, string Problem)[] checks =
        [
            (options.MaxLogCharacters is < 1000 or > 10_000_000,
                $"MaxLogCharacters is {options.MaxLogCharacters}; it must be within 1000 to 10000000 characters."),
            (options.KeepWarm < TimeSpan.Zero || options.KeepWarm > _longestKeepWarm,
                $"KeepWarm is {options.KeepWarm}; it must be between 0 and one day."),
            (options.CleanupTimeout <= TimeSpan.Zero, $"CleanupTimeout is {options.CleanupTimeout}; it must be more than zero."),
            (options.QuietPeriod < TimeSpan.FromMilliseconds(50) || options.QuietPeriod > TimeSpan.FromMinutes(1),
                $"QuietPeriod is {options.QuietPeriod}; it must be between 50 ms and one minute."),
            (options.IdleTimeout <= TimeSpan.Zero, $"IdleTimeout is {options.IdleTimeout}; it must be more than zero."),
            .. UsageLimit.ForTest(options).Concat(classLimits)
                .Select(limit => (limit.Max < 0, $"{limit.Option} is {limit.Max}; it must be 0 or more.")),
            (uselessLimit is not null,
                $"{uselessLimit} has no effect with Sharing=Test, because no server lives longer than one test."),
            (options.ReservedMemoryPerInstance < 0,
                $"ReservedMemoryPerInstance is {options.ReservedMemoryPerInstance}; it must be 0 or more bytes."),
        ];
        var problems = checks.Where(check => check.IsWrong).Select(check => check.Problem).ToList();
        return problems.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(problems);
    }
}
