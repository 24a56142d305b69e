using System.Globalization;
using System.Text;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Network;
using Armadillo.Testing.Readiness;

namespace Armadillo.Testing.Topologies;

/// <summary>
/// The message of a failed wait: the condition, what was last seen and how long ago, every instance's state, the log lines of
/// the relevant instances, a hint and the path of the artifacts.
/// </summary>
internal static class WaitExplanation
{
    private const int LogLines = 10;
    private const int MaxLineLength = 300;

    public static string Compose(
        string purpose, string setting, ConditionOutcome outcome, Instance? target, IReadOnlyList<Instance> instances,
        IReadOnlyList<string> linkFaults, InstanceStacks? stacks, string directory)
    {
        var text = new StringBuilder();
        text.AppendLine(CultureInfo.InvariantCulture, $"{purpose}: timed out after {outcome.Duration.TotalSeconds:0.0} s waiting for: {outcome.LastObservation.Condition}");
        text.AppendLine(CultureInfo.InvariantCulture, $"  last check ({outcome.TimeSinceLastCheck.TotalSeconds:0.00} s ago):");
        AppendTree(text, outcome.LastObservation, "    ");
        AppendInstances(text, instances);
        AppendLinkFaults(text, linkFaults);
        foreach (var instance in FindRelevantInstances(target, instances))
        {
            AppendLog(text, instance);
        }

        if (stacks?.CurrentFrame is not null)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"  at the timeout, {stacks}; all stacks are in hang.txt beside its logs");
        }

        text.AppendLine(CultureInfo.InvariantCulture, $"  limit: {setting}, times TimeoutMultiplier");
        text.AppendLine(CultureInfo.InvariantCulture, $"  hint: {WaitHints.Find(target, instances, linkFaults, outcome.LastObservation)}");
        if (target?.State == InstanceState.Starting)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"  command line: {target.Plan.CommandLine}");
        }

        text.Append(CultureInfo.InvariantCulture, $"  artifacts: {directory}");
        return text.ToString();
    }

    private static void AppendTree(StringBuilder text, Observation observation, string indent)
    {
        text.AppendLine(CultureInfo.InvariantCulture, $"{indent}{(observation.IsMet ? "[x]" : "[ ]")} {observation.Condition}{(observation.Detail.Length == 0 ? "" : $": {observation.Detail}")}");
        foreach (var part in observation.Parts)
        {
            AppendTree(text, part, indent + "    ");
        }
    }

    private static void AppendInstances(StringBuilder text, IReadOnlyList<Instance> instances)
    {
        text.AppendLine("  instances:");
        var width = instances.Select(instance => instance.Name.Length).DefaultIfEmpty().Max();
        foreach (var instance in instances)
        {
            var processStatus = instance.ProcessId is { } pid
                ? string.Create(CultureInfo.InvariantCulture, $"pid {pid}{(instance.IsSuspendedFromOutside ? ", suspended from outside" : "")}")
                : instance.LastExit is { } exit ? Describe(instance, exit) : "no process";
            var showsHealth = instance.Plan.Spec.Health is not null || instance.Health == InstanceHealth.Unhealthy;
            if (showsHealth && instance.Parts.Health.Detail is { } detail)
            {
                processStatus += $", {instance.Health.ToString().ToLowerInvariant()}: {detail}";
            }

            var (name, address) = (instance.Name.PadRight(width), instance.Endpoint?.Authority ?? "-");
            text.AppendLine(CultureInfo.InvariantCulture, $"    {name}  {instance.State,-9}  {address,-15}  {processStatus}");
        }
    }

    private static void AppendLinkFaults(StringBuilder text, IReadOnlyList<string> linkFaults)
    {
        if (linkFaults.Count == 0)
        {
            return;
        }

        text.AppendLine("  faults of links:");
        foreach (var fault in linkFaults)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"    {fault}");
        }
    }

    private static string Describe(Instance instance, ProcessExit exit) =>
        instance.Parts.Run?.Crash?.Meaning is { } meaning ? $"{exit} ({meaning})" : exit.ToString();

    private static IEnumerable<Instance> FindRelevantInstances(Instance? target, IReadOnlyList<Instance> instances) =>
        target is not null ? [target] : instances.Where(instance => instance.State is InstanceState.Starting or InstanceState.Crashed).Take(2);

    private static void AppendLog(StringBuilder text, Instance instance)
    {
        var lines = instance.Log.Tail(LogLines);
        text.AppendLine(CultureInfo.InvariantCulture, $"  {(lines.Count == 0 ? $"{instance.Name} wrote no log line" : $"last log lines of {instance.Name}:")}");

        // Before a line is shortened, which could leave half of a secret.
        foreach (var line in lines.Select(line => instance.Log.HideSecrets(line.Text)))
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"    | {(line.Length <= MaxLineLength ? line : line[..MaxLineLength] + "...")}");
        }
    }
}

/// <summary>A hint for the first step of the analysis.</summary>
internal static class WaitHints
{
    public static string Find(Instance? target, IReadOnlyList<Instance> instances, IReadOnlyList<string> linkFaults, Observation last)
    {
        if (instances.FirstOrDefault(instance => instance.State == InstanceState.Suspended || instance.IsSuspendedFromOutside)?.DescribeUnavailability() is { } suspended)
        {
            return suspended;
        }

        if (instances.FirstOrDefault(instance => instance.State is InstanceState.Stopped or InstanceState.Crashed && !instance.Parts.HasCompleted) is { } stoppedInstance)
        {
            return $"{stoppedInstance.Name} is {stoppedInstance.State.ToString().ToLowerInvariant()}; can the condition become true without it?";
        }

        if (linkFaults.Count > 0)
        {
            return $"{linkFaults[0]}; can the condition become true before it is healed?";
        }

        if (target is not null && last.Summary.Contains("refused", StringComparison.OrdinalIgnoreCase))
        {
            return DescribeListeners(target) ?? $"{target.Name} runs, but nothing listens on {target.Endpoint?.Authority}; compare the port with its command line and log.";
        }

        if (target is not null && WaitsForLogLine(last) && new FileInfo(target.Log.StandardOutputPath) is not { Exists: true, Length: > 0 })
        {
            return $"{target.Name} has written nothing to standard output. Many programs hold their output back while it goes to a file: use python -u or PYTHONUNBUFFERED=1, stdbuf -oL, or flush after each line. Name a log file of its own in {nameof(InstanceSpec.LogFiles)}.";
        }

        if (target is not null && target.Log.Tail(1).Count == 0)
        {
            return $"{target.Name} wrote nothing; does it log to a file of its own below {target.Directories.Root}?";
        }

        if (target?.State == InstanceState.Running)
        {
            return $"{target.Name} runs and was checked until the timeout; compare the condition with what was last seen and with the log.";
        }

        if (instances.All(instance => instance.State == InstanceState.Running || instance.Parts.HasCompleted))
        {
            return "all instances run, and the condition was checked until the timeout; compare it with what was last seen.";
        }

        return "on a slow machine or with a sanitizer build, raise the option TimeoutMultiplier; otherwise read the logs in the directory below.";
    }

    /// <summary>Names the address where it listens instead of its own.</summary>
    private static string? DescribeListeners(Instance target)
    {
        if (target.ProcessId is not { } pid || target.Endpoint is not { } expected || Listeners.Find(pid) is not { Count: > 0 } found)
        {
            return null;
        }

        return found.FirstOrDefault(address => address.Port == expected.Port) is { } sameAddress
            ? $"{target.Name} listens on {sameAddress} only, not on {expected.Authority}. Let it listen on {expected.Host}, or set {nameof(TopologySpec.ListenAddress)} to {sameAddress.Address}."
            : $"{target.Name} listens on {string.Join(" and ", found)}, not on {expected.Authority}. Give it port {expected.Port}, in an argument or variable that contains {{port}}.";
    }

    private static bool WaitsForLogLine(Observation observation) => observation.Parts.Count > 0
        ? observation.Parts.Any(part => !part.IsMet && WaitsForLogLine(part))
        : !observation.IsMet && observation.Condition.StartsWith(LogLineCondition.DescriptionStart, StringComparison.Ordinal);
}
