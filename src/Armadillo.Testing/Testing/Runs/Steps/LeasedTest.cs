using Armadillo.Testing.Events;

namespace Armadillo.Testing.Runs;

/// <summary>A test as its steps on one topology see it: its name, its cancellation and its output.</summary>
internal sealed class LeasedTest(Topology topology, ITestRun run, Action<string>? warnOnce)
{
    /// <summary>False if it only stands for code that asks for resets without an adapter. Nothing is judged then.</summary>
    public required bool IsReal { get; init; }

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

    /// <summary>Adds a warning that belongs to no test to the timeline. The console shows it once in a run.</summary>
    public void WarnOnce(string text)
    {
        text = topology.HideSecrets(text);
        topology.Events.Append(new Note(text));
        warnOnce?.Invoke($"[{topology.Name}] warning: {text}");
    }
}
