using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing.Bundles;
using Armadillo.Testing.ContinuousIntegration;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.TestBeds;

/// <summary>What people see of a topology outside of its tests: lines about its start, its page, and a failure bundle when the start fails.</summary>
internal sealed class TestBedReports(TestOptions options, Action<string> writeProgress, CiReport? ciReport) : IDisposable
{
    private readonly List<ProgressWriter> _forwards = [];
    private ImmutableList<ITestRun> _tests = [];
    private ProgressWriter? _progress;
    private Topology? _startingTopology;

    /// <summary>The page about the topology; null when nobody asked for one.</summary>
    public TopologyPage? Page { get; private set; }

    /// <summary>Shows a line once in the run; null without an adapter.</summary>
    public Action<string>? WarnOnce { get; init; }

    /// <summary>Whether a test is using the topology.</summary>
    public bool HasTests => !_tests.IsEmpty;

    /// <summary>Returns whether the topology is used by the test that this object identifies.</summary>
    public bool HasTest(object? test) => _tests.Contains(test);

    /// <summary>Lets a writer watch the topology, and those that replace it, until it is disposed.</summary>
    public void Forward(ProgressWriter writer, Topology topology)
    {
        lock (_forwards)
        {
            _forwards.RemoveAll(forward => forward.IsDisposed);
            _forwards.Add(writer);
        }

        writer.Watch(topology);
    }

    /// <summary>Notes that a test begins to use the topology.</summary>
    public void AddTest(ITestRun test) => ImmutableInterlocked.Update(ref _tests, all => all.Add(test));

    public void RemoveTest(ITestRun test) => ImmutableInterlocked.Update(ref _tests, all => all.Remove(test));

    /// <summary>Writes to the tests that are using the topology, or else to the writers that watch it.</summary>
    public void WriteToTests(string text)
    {
        if (_tests is [_, ..] tests)
        {
            tests.ForEach(test => test.WriteOutput(text));
            return;
        }

        List<ProgressWriter> forwards;
        lock (_forwards)
        {
            forwards = _forwards.FindAll(forward => !forward.IsDisposed);
        }

        forwards.ForEach(forward => forward.Write(text));
    }

    /// <summary>Follows a topology that is about to start. Another one may take its place when the start must be repeated.</summary>
    public void OnStarting(Topology topology)
    {
        _startingTopology = topology;
        topology.Parts.Host.WarnOnce = WarnOnce;
        _progress ??= new ProgressWriter(writeProgress);
        writeProgress($"[{topology.Name}] starting {topology.ServerDescription} in {topology.Workspace.Directory}");
        _progress.Watch(topology);
        lock (_forwards)
        {
            _forwards.ForEach(forward => forward.Watch(topology));
        }
    }

    /// <summary>Reports a start that failed.</summary>
    public void OnStartFailed(Exception failure)
    {
        Dispose();
        if (_startingTopology is not null && options.FailureBundles && failure is not OperationCanceledException)
        {
            WriteBundle(_startingTopology, failure);
        }
    }

    /// <summary>Reports a topology that is ready, and serves its page.</summary>
    /// <param name="topology">The topology.</param>
    /// <param name="startTimestamp">When somebody began to wait for it.</param>
    public void OnStarted(Topology topology, long startTimestamp)
    {
        _startingTopology = null;
        if (options.LivePage != LivePageMode.Never)
        {
            Page = TopologyPage.Serve(topology, belongsToTests: true);
            ConsoleLine.WriteAlways($"[{topology.Name}] page: {Page.Address}");
        }

        foreach (var instance in topology.Instances)
        {
            foreach (var note in instance.Plan.HeldLease?.TakeNotes() ?? [])
            {
                topology.Events.Append(new Note(note) { Instance = instance.Name });
                ConsoleLine.Write($"[{topology.Name}] {instance.Name}: {note}");
            }
        }

        foreach (var warning in topology.Events.Events.OfType<Note>().Where(note => note.IsWarning))
        {
            ConsoleLine.WriteAlways(topology.HideSecrets($"[{topology.Name}] warning: {warning.Text}"));
        }

        var duration = Stopwatch.GetElapsedTime(startTimestamp);
        ciReport?.AddStart(topology.Name, topology.ServerDescription, duration);
        var parts = topology.Plan.Spec.Parts.DefaultIfEmpty(topology.Plan.Spec).Select(part => DescribeServer(topology, part)).ToList();
        var verb = parts.Count > 1 ? "were" : "was";
        var reuse = topology.Plan.IsContinued ? $"{verb} reused and " : "";
        ConsoleLine.Write(string.Create(
            CultureInfo.InvariantCulture,
            $"[{topology.Name}] {string.Join(", ", parts)} {reuse}{verb} ready after {duration.TotalSeconds:0.00} s"));
    }

    /// <summary>Names the product of one server of a topology, if its kit knows that.</summary>
    private static string DescribeServer(Topology topology, TopologySpec part)
    {
        var plans = topology.Plan.Instances.Where(plan => part.Instances.Any(instance => instance.Name == plan.Spec.Name)).ToList();
        var description = part.ServerDescription;
        if (plans.Find(plan => plan.Product is not null)?.Product is { } product)
        {
            return product.StartsWith(description ?? "", StringComparison.Ordinal) ? product : $"{product} ({description})";
        }

        if (part == topology.Plan.Spec)
        {
            return topology.ServerDescription;
        }

        return description ?? plans.FirstOrDefault()?.Spec.CreateProtocol?.Invoke().Addressing?.ProductName
            ?? string.Join(", ", part.Instances.Select(instance => instance.Name));
    }

    /// <summary>Stops a topology and reports what is kept.</summary>
    public async Task<TopologyStopResult> WatchStopAsync(Topology topology)
    {
        try
        {
            await (Page?.DisposeAsync().AsTask() ?? Task.CompletedTask).ConfigureAwait(false);
            var stop = await topology.StopAsync(CancellationToken.None).ConfigureAwait(false);
            if (stop.KeptDirectory is { } kept)
            {
                writeProgress($"[{topology.Name}] kept: {kept} ({stop.KeepReason})");
            }

            return stop;
        }
        finally
        {
            Dispose();
        }
    }

    /// <summary>Ends the lines about the topology.</summary>
    public void Dispose()
    {
        _progress?.Dispose();
        _progress = null;
    }

    private void WriteBundle(Topology topology, Exception failure)
    {
        try
        {
            var test = $"start of {topology.Name}";
            var path = BundlePaths.Prepare(options.BundleDirectory, test, topology.Name);
            FailureBundle.Write(path, topology, test, failure, []);
            if (failure is TopologyStartException startException)
            {
                startException.Bundle = path;
            }
            else
            {
                ConsoleLine.Write($"[{topology.Name}] failure bundle: {path}");
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            ConsoleLine.Write($"[{topology.Name}] The failure bundle could not be written: {e.Message}");
        }
    }
}
