using Armadillo.Testing.Events;

namespace Armadillo.Testing.Runs;

/// <summary>A test as its steps on one topology see it: its name, its cancellation and its output.</summary>
internal sealed class LeasedTest(Topology topology, ITestRun run)
{
    /// <summary>The test, or what takes its place when its cleanup is completed after a crash.</summary>
    public ITestRun Run { get; set; } = run;

    public string Name => Run.Test.DisplayName;

    public CancellationToken CancellationToken => Run.CancellationToken;

    /// <summary>Writes a line to the output of the test, after the name of the topology.</summary>
    public void WriteLine(string line) => Run.WriteOutput($"[{topology.Name}] {line}");

    /// <summary>Writes a line to the output of the test and to the timeline.</summary>
    public void Report(string line)
    {
        line = topology.Parts.Secrets.ApplyWithNewFiles(line);
        topology.Events.Append(new Note(line));
        WriteLine(line);
    }
}
