using Armadillo.Testing.Bundles;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Readiness;
using Armadillo.Testing.Specs;
using Armadillo.Testing.Stacks;
using Armadillo.Testing.Time;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>Collects the sections of a failure bundle that only the running servers can tell. None may take long or fail the others.</summary>
internal sealed class FailureSections(Topology topology, IServiceProvider services, LeasedTest test)
{
    private static readonly TimeSpan _sectionTimeout = TimeSpan.FromSeconds(5);

    public async Task<List<BundleSection>> CollectAsync(bool readsStacks)
    {
        var results = await Task.WhenAll(
        [
            .. services.GetServices<IBundleSection>()
                .Select(section => DescribeAsync(section.Title, token => section.DescribeAsync(test.Run.Test, token))),
            .. topology.Instances.Where(instance => instance.State == InstanceState.Running).SelectMany(Diagnose),
        ]).ConfigureAwait(false);
        var sections = results.OfType<BundleSection>().ToList();
        if (readsStacks && await ReadStacksAsync().ConfigureAwait(false) is { Count: > 0 } stacks)
        {
            sections.Add(new BundleSection("Stacks", string.Join('\n', stacks.Select(StackText.Compose))));
            foreach (var instanceStacks in stacks.Where(HasKnownPlace))
            {
                test.WriteLine($"at the timeout, {instanceStacks}");
            }
        }

        return sections;
    }

    /// <summary>Whether it names a place that a person can look up. Async methods of the test have no lines.</summary>
    private static bool HasKnownPlace(InstanceStacks instanceStacks) =>
        instanceStacks.CurrentFrame is { } frame && (frame.Line is not null || instanceStacks.Stacks.Pid == Environment.ProcessId);

    /// <summary>Finds out what the test and the servers are doing, because one of them may hang.</summary>
    private async Task<IReadOnlyList<InstanceStacks>> ReadStacksAsync()
    {
        if (topology.Parts.Services.CrashOptions.StackTimeout == TimeSpan.Zero)
        {
            return [];
        }

        // One after another: reading the test pauses this process.
        using var timeoutSource = new CancellationTokenSource(_sectionTimeout, DebuggerClock.Shared);
        IReadOnlyList<InstanceStacks> servers = [];
        try
        {
            var read = await topology.ReadStacksAsync(timeoutSource.Token).ConfigureAwait(false);
            servers = [.. read.Where(instanceStacks => instanceStacks.Stacks.Threads.Count > 0)];
        }
        catch (OperationCanceledException)
        {
            // The test may still say enough.
        }

        if (test.Run.Test is not { MethodName: { } method, ClassName: var className })
        {
            return servers;
        }

        var ofTest = await topology.Parts.Hangs.ReadTestStacksAsync($"{className}.{method}").ConfigureAwait(false);
        return ofTest is null ? servers : [ofTest, .. servers];
    }

    /// <summary>Runs the commands that the spec of an instance names for this.</summary>
    private static IEnumerable<Task<BundleSection?>> Diagnose(Instance instance) => instance.Plan.Spec.Diagnostics.Select(diagnostic =>
    {
        var arguments = diagnostic.Arguments.Select(argument => Placeholders.FillDirectories(argument, instance.Directories));
        var command = new InstanceCommand(diagnostic.Program, [.. arguments], instance, useContainer: true);
        return DescribeAsync(
            $"{instance.Name}: {diagnostic.Title ?? command.ToString()}", async token => (await command.RunAsync(token).ConfigureAwait(false)).Output);
    });

    private static async Task<BundleSection?> DescribeAsync(string title, Func<CancellationToken, Task<string?>> describeAsync)
    {
        using var timeoutSource = new CancellationTokenSource(_sectionTimeout, DebuggerClock.Shared);
        try
        {
            return await describeAsync(timeoutSource.Token).WaitAsync(timeoutSource.Token).ConfigureAwait(false) is { } text ? new BundleSection(title, text) : null;
        }
        catch (Exception e)
        {
            return new BundleSection(title, $"It could not be read: {e.Message}");
        }
    }
}
