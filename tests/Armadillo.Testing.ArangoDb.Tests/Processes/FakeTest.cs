using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Tests.Processes;

/// <summary>Takes the place of a test that a framework runs.</summary>
internal sealed class FakeTest(string name) : ITestRun
{
    public TestIdentity Test { get; } = new(name, name);

    public Dictionary<string, string> Attachments { get; } = new(StringComparer.Ordinal);

    public CancellationToken CancellationToken => CancellationToken.None;

    public void WriteOutput(string text)
    {
    }

    public void Attach(string name, string path) => Attachments[name] = path;
}
