using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Secrets;
using Armadillo.Testing.Topologies;

namespace Armadillo.Testing.Bundles;

/// <summary>Collects the data of the failure bundle's page from a topology.</summary>
internal static class BundleSnapshot
{
    private const int MaxEvents = 20_000;

    public static BundleData Take(
        Topology topology,
        SecretMask mask,
        string? test,
        Exception? failure,
        IReadOnlyList<BundleSection> sections,
        EarlierTests? omitted = null)
    {
        var events = ListEvents(topology, omitted);
        var startedAt = events.Count == 0 ? topology.Now : events[0].Time;
        var requests = topology.Parts.Requests.Requests.Where(request => omitted?.Contains(request) != true);
        var crashes = topology.CrashReports.All.Where(report => omitted?.Contains(report.CreatedAt) != true);
        return new BundleData
        {
            Topology = topology.Name,
            ServerDescription = topology.ServerDescription,
            StartedAt = startedAt,
            CollectedAt = ToOffset(topology.Now),
            Test = test,
            Failure = failure is null ? null : mask.Apply(DescribeFailure(failure)),
            Instances = [.. topology.Instances.Select(instance => Describe(instance, mask, ToOffset))],
            Events = [.. events.Skip(Math.Max(0, events.Count - MaxEvents)).Select(e => new BundleEvent(ToOffset(e.Time), e.Instance, e.Test, GetKind(e), mask.Apply(e.Describe())))],
            Lines =
            [
                .. topology.Instances.SelectMany(instance => instance.Log.Tail(int.MaxValue)
                        .Where(line => omitted?.Contains(line.Time) != true).Select(line => DescribeLine(instance, line)))
                    .OrderBy(line => line.At),
            ],
            Requests =
            [
                .. requests.OrderBy(request => request.Time).Select(request => new BundleRequest(
                    ToOffset(request.Time), Math.Round(request.Duration.TotalMilliseconds, 3), request.Instance, mask.Apply(request.Text), request.Result, request.HasFailed)),
            ],
            Sections =
            [
                .. crashes.Select(report => new BundleSection($"Crash of {report.Instance}", mask.Apply(report.ToText(int.MaxValue)))),
                .. topology.SanitizerReports.Where(report => test is null || report.Test is null || report.Test == test)
                    .GroupBy(report => report.Instance, (instance, reports) => new BundleSection($"Sanitizers of {instance}", mask.Apply(string.Join("\n\n", reports.Select(report => report.Text))))),
                .. sections.Select(section => section with { Text = mask.Apply(section.Text) }),
            ],
        };

        double ToOffset(DateTimeOffset time) => Math.Round((time - startedAt).TotalMilliseconds, 3);

        BundleLogLine DescribeLine(Instance instance, LogLine line) => new(
            ToOffset(line.Time), instance.Name, instance.Parts.IsImportant(line), mask.Apply(line.Text), line.Source == LogSource.Error)
        {
            IsTimeUnknown = line.IsBacklog,
        };
    }

    public static IReadOnlyList<LifecycleEvent> ListEvents(Topology topology, EarlierTests? omitted) =>
        omitted is null ? topology.Events.Events : [.. omitted.RemoveFrom(topology.Events.Events)];

    /// <summary>The crash comes first, then what the test saw of it.</summary>
    private static string DescribeFailure(Exception failure) => failure is InstanceCrashedException { InnerException: { } consequence }
        ? $"{failure.Message}\n\nThe test saw {consequence.GetType().Name}: {consequence.Message}"
        : failure.Message;

    private static BundleInstance Describe(Instance instance, SecretMask mask, Func<DateTimeOffset, double> toOffset) => new(
        instance.Name,
        instance.Role,
        instance.State.ToString(),
        instance.Endpoint?.Authority ?? "",
        instance.ProcessId,
        instance.Parts.Health.Detail is { } detail ? $"{instance.Health}: {mask.Apply(detail)}" : null,
        mask.Apply(instance.Plan.CommandLine),
        instance.Plan.Spec.IsLaunched ? mask.Apply(StartCommand.Compose(instance.Plan)) : null,
        instance.LastExit?.ToString(),
        [.. instance.Parts.Health.Samples.Select(sample => new BundleSample(toOffset(sample.Time), Math.Round(sample.MemoryBytes / 1048576d, 1), Math.Round(sample.Processors, 3)))],
        [.. instance.Access.Select(access => DescribeAccess(access.Key, access.Value, mask))]);

    private static BundleAccess DescribeAccess(string name, string value, SecretMask mask)
    {
        var maskedValue = value.Length > 0 && SecretNames.IsSecret(name) ? SecretText.Mask : mask.Apply(value);
        return new BundleAccess(name, maskedValue, maskedValue != value);
    }

    private static string GetKind(LifecycleEvent e) => e switch
    {
        InstanceStateChanged change => $"state {change.To}",
        FaultChanged or LinkFaultApplied or LinkFaultTookEffect => "fault",
        LinkHealed => "healed",
        InstanceCrashed => "crash",
        HealthChanged => "health",
        TestStarted => "test began",
        TestEnded => "test ended",
        ConditionMet or ConditionObserved => "condition",
        TopologyStateChanged => "topology",
        _ => "note",
    };
}
