using System.Globalization;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Logs;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;
using Armadillo.Testing.Stacks;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Topologies;

/// <summary>Creates crash reports.</summary>
/// <remarks>
/// <c>CrashReportText</c> formats the report. The function and line come from the core file (<c>Stacks</c>), from sanitizers
/// (<c>Sanitizers</c>), or from the server's output (<c>Execution/Logs/FailureMessages</c>). The launcher starts the debugger, so that it
/// cannot outlive the test host. A missing tool or permission is explained in the report and never causes an exception.
/// </remarks>
internal static class CrashAnalysis
{
    private const int MaxLaterBytes = 4 * 1024 * 1024;
    private const int LastLines = 30;

    /// <summary>Limit for code of the spec, because waits are pending until the report is complete.</summary>
    private static readonly TimeSpan CallbackTimeout = TimeSpan.FromSeconds(2);

    /// <summary>A process runs before its launch is known to have succeeded, and the times of files are coarse.</summary>
    private static readonly TimeSpan LaunchMargin = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan ScanTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>A container that ends sooner after it has become ready may have died of what it logged before.</summary>
    private static readonly TimeSpan SurvivalTime = TimeSpan.FromSeconds(1);

    public static async Task<CrashReport> AnalyzeAsync(TopologyParts parts, Instance instance, ProcessExit exit, TimeSpan uptime, bool isExpected)
    {
        var secrets = parts.Secrets;
        secrets.AddFiles();
        var tail = instance.Log.TailSinceLaunch();
        var spec = instance.Plan.Spec;
        var deadline = Deadline.After(CallbackTimeout, TimeProvider.System);
        var problems = new List<string>();
        var meaning = RunCallbackAsync(nameof(spec.ExplainExit), () => spec.ExplainExit(exit));
        var important = RunCallbackAsync(nameof(spec.IsImportantLogLine), () => tail.Where(instance.Parts.IsImportant).ToList());
        var isPortConflict = RunCallbackAsync(nameof(spec.IsPortConflict), () => spec.IsPortConflict(exit, [.. tail.Select(line => line.Text)]));
        var circumstances = RunCallbackAsync("a description of the circumstances", () => parts.Crashes.DescribeCircumstances(instance));
        await Task.WhenAll(meaning, important, isPortConflict, circumstances).ConfigureAwait(false);
        if (instance.Parts.ImportantLineProblem is { } problem)
        {
            problems.Add(problem);
        }

        var causes = FindCauses(instance, tail);
        RemoveStartupMessages(causes, instance, exit);
        var sanitizerReports = instance.Parts.Run?.SanitizerReports ?? [];

        // For an exit that a test expects, nobody needs them, and a .NET exception has its own.
        var wantsStacks = !isExpected && parts.Services.CrashOptions.StackTimeout > TimeSpan.Zero && causes is not [.., { Kind: FailureMessage.DotnetException }];
        var (core, stacks) = await ReadStacksAsync(parts, instance, exit, exit.Time - uptime - LaunchMargin, wantsStacks).ConfigureAwait(false);
        var injectedCrash = instance.Parts.Run?.InjectedCrash is { } cause ? secrets.Apply(cause) : null;
        var wasSignalSent = isExpected && exit.Signal is { } signal && signal == instance.Parts.Run?.SentSignal;
        var isInUnlimitedContainer = spec.Container is { MemoryBytes: null };
        return new CrashReport
        {
            Secrets = secrets,
            Instance = instance.Name,
            Role = instance.Role,
            Topology = parts.Name,
            ServerDescription = parts.ServerDescription,
            Process = instance.LastProcess ?? spec.External?.Process ?? default,
            Exit = exit,
            Meaning = injectedCrash ?? await meaning.ConfigureAwait(false)
                ?? await DescribeBackgroundProcessAsync(instance, exit).ConfigureAwait(false)
                ?? (wasSignalSent ? "sent at the request of the test" : CrashHints.Explain(exit, causes, isInUnlimitedContainer)),
            IsInUnlimitedContainer = isInUnlimitedContainer,
            WasInjected = injectedCrash is not null,
            Uptime = uptime,
            CommandLine = secrets.Apply(instance.Plan.CommandLine),
            RestartCommand = spec.IsLaunched ? secrets.Apply(StartCommand.Compose(instance.Plan)) : null,
            LastLines = [.. tail.TakeLast(LastLines)],
            ImportantLines = await important.ConfigureAwait(false) ?? [],
            Causes = causes,
            Stacks = stacks,
            Sanitizers = sanitizerReports,
            Location = CrashLocation.Find(exit, causes, sanitizerReports, stacks),
            CoreFile = core,
            IsPortConflict = await isPortConflict.ConfigureAwait(false),
            Directory = instance.Directories.Root,
            LinkFaults = parts.DescribeLinkFaults(),
            Circumstances = [.. (await circumstances.ConfigureAwait(false) ?? []).Select(secrets.Apply)],
            OtherInstances = [.. parts.Instances.Where(other => other != instance).Select(Describe)],
            AnalysisErrors = problems.ConvertAll(secrets.Apply),
            Test = parts.Events.CurrentTest,
            WasExpected = isExpected,
            CreatedAt = parts.Services.Time.GetUtcNow(),
        };

        async Task<T?> RunCallbackAsync<T>(string name, Func<T> code)
        {
            try
            {
                return await Callback.RunAsync(name, code, deadline, CancellationToken.None).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                lock (problems)
                {
                    problems.Add(e is TimeoutException ? e.Message : $"{name} threw {e.GetType().Name}: {e.Message}");
                }

                return default;
            }
        }
    }

    /// <summary>Searches each stream on its own: the order across streams is unknown, and messages span several lines.</summary>
    private static List<FailureMessage> FindCauses(Instance instance, IReadOnlyList<LogLine> tail)
    {
        var recent = new[] { LogSource.Output, LogSource.Error }
            .SelectMany(source => FailureMessages.Find([.. tail.Where(line => line.Source == source).Select(line => line.Text)]));
        return [.. FailureMessages.Find(FindEarlyLines(instance, tail)).Concat(recent).Where(cause => !instance.Plan.Spec.HarmlessLogTexts.Any(text => cause.Lines[0].Contains(text, StringComparison.Ordinal)))];
    }

    /// <summary>The entry points of images, and readiness checks, cause errors that the server survives.</summary>
    private static void RemoveStartupMessages(List<FailureMessage> causes, Instance instance, ProcessExit exit)
    {
        if (instance.Plan.CallbackServer is { } server)
        {
            var startup = server.Current.StartupLog.ReplaceLineEndings("\n").Split('\n').Select(TerminalText.Clean).ToList();
            causes.RemoveAll(cause => startup.Remove(cause.Lines[0]));
        }
        else if (causes.Count > 0 && instance.Parts.Run?.Ready is var (mark, readyTime) && exit.Time - readyTime > SurvivalTime)
        {
            var later = FileErrors.ReadOr(null, () => instance.Log.ReadOriginalSince(mark, MaxLaterBytes));
            if (later is { SkippedBytes: 0 })
            {
                causes.RemoveAll(cause => later.Lines.All(line => line.Text != cause.Lines[0]));
            }
        }
    }

    /// <summary>A fatal line may have scrolled out of memory while the program died slowly.</summary>
    private static List<string> FindEarlyLines(Instance instance, IReadOnlyList<LogLine> tail)
    {
        if (instance.Plan.Spec.External is not null)
        {
            return [];
        }

        using var limit = new CancellationTokenSource(ScanTimeout, DebuggerClock.Shared);
        var known = tail.Select(line => line.Text).ToHashSet(StringComparer.Ordinal);
        var found = FileErrors.ReadOr([], () =>
            instance.Log.Find(FailureMessages.FatalLineScanner, instance.Log.LaunchMark, maxLines: 20, limit.Token));
        return [.. found.Where(line => !known.Contains(line))];
    }

    private static async Task<(string? Core, ProcessStacks? Stacks)> ReadStacksAsync(
        TopologyParts parts, Instance instance, ProcessExit exit, DateTimeOffset launchTime, bool wantsStacks)
    {
        if (wantsStacks && exit.Signal is { } signal && signal != ProcessSignal.Kill && instance.Parts.Run?.Debugger is { } debugger)
        {
            return (null, await debugger.ReadAsync().ConfigureAwait(false));
        }

        var workingDirectory = instance.Plan.WorkingDirectory;
        if (FindCrashedProcess(parts, instance, exit, launchTime) is not { } pid)
        {
            return (null, null);
        }

        // In a directory of the user, what looks like the core file of a child may be that of any process.
        var movesCore = exit.CoreDumped || workingDirectory.StartsWith(parts.Workspace.Directory, StringComparison.Ordinal);
        var directories = instance.Directories;
        if (!wantsStacks)
        {
            var path = CoreFinder.FindExisting(pid, workingDirectory, launchTime);
            if (path is not null && movesCore)
            {
                path = CoreFinder.MoveCore(path, workingDirectory, directories.Root, pid);
            }

            DeleteOldCores(path);
            return (path, null);
        }

        var found = await parts.Hangs.StackReader
            .ReadCoreAsync(pid, launchTime, workingDirectory, directories, movesCore, parts.Hangs.StackTimeout, CancellationToken.None)
            .ConfigureAwait(false);
        DeleteOldCores(found.Core);
        return found;

        void DeleteOldCores(string? newest) => CoreDumpRetention.Apply(Path.GetDirectoryName(Path.GetDirectoryName(directories.Root)), newest, parts.Services.CrashOptions.MaxTotalCoreBytes);
    }

    /// <summary>Returns the process that has left a core file: the server itself, or one of its children.</summary>
    private static int? FindCrashedProcess(TopologyParts parts, Instance instance, ProcessExit exit, DateTimeOffset launchTime)
    {
        if (exit.CoreDumped)
        {
            return instance.LastProcess?.Pid;
        }

        var servers = parts.Instances.Select(other => other.LastProcess?.Pid);
        var reported = parts.Crashes.All.Select(report => (int?)report.Process.Pid);
        return CoreFinder.FindCrashedChild(instance.Plan.WorkingDirectory, launchTime, [.. servers, .. reported]);
    }

    /// <summary>A server that forks and leaves is the most frequent reason for an exit without an error.</summary>
    private static async Task<string?> DescribeBackgroundProcessAsync(Instance instance, ProcessExit exit)
    {
        if (!exit.IsSuccess || instance.LastProcess is not { } process || instance.Plan.Container is not null)
        {
            return null;
        }

        var server = await BackgroundProcesses.FindAsync(process, instance.Directories.Temporary, instance.Endpoint?.Port).ConfigureAwait(false);
        return server is null ? null : $"left {server} in the background; start it in the foreground, without an option such as --daemonize or --fork";
    }

    private static string Describe(Instance instance)
    {
        var health = instance.Plan.Spec.Health is null ? "" : $", health {instance.Health}";
        var exit = instance.LastExit is { } last ? $", {last}" : "";
        return $"{instance.Name} is {instance.State}{(instance.IsSuspendedFromOutside ? ", suspended from outside" : "")}{health}{exit}";
    }
}

/// <summary>Decides which function and line a crash happened in.</summary>
internal static class CrashLocation
{
    private const int Abort = 6;

    internal static string? Find(ProcessExit exit, IReadOnlyList<FailureMessage> causes, IReadOnlyList<SanitizerReport> sanitizers, ProcessStacks? stacks)
    {
        // The last one ended the process.
        if (sanitizers is [.., { UserCodeFrame: { } sanitizerFrame }])
        {
            return (sanitizerFrame with { Arguments = null }).ToString();
        }

        var stackLocation = stacks?.CrashedThread?.UserCodeFrame is { } frame ? (frame with { Arguments = null }).ToString() : null;
        var messageLocation = causes.LastOrDefault(cause => cause.Line is not null || cause.Function is not null) is { } cause ? Describe(cause) : null;

        // A program that aborts has written why; a managed one names its code only there. After other signals, an older message may be unrelated.
        return exit.Signal is { Number: not Abort } ? stackLocation : messageLocation ?? stackLocation;
    }

    private static string Describe(FailureMessage cause)
    {
        if (cause.File is null)
        {
            return cause.Function!;
        }

        var location = string.Create(CultureInfo.InvariantCulture, $"{Path.GetFileName(cause.File)}:{cause.Line}");
        return cause.Function is null ? location : $"{cause.Function} at {location}";
    }
}
