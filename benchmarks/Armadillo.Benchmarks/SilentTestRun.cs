using Armadillo.Testing;
using Armadillo.Testing.Kits;

namespace Armadillo.Benchmarks;

/// <summary>A test run that discards its output.</summary>
internal sealed class SilentTestRun(int number) : ITestRun
{
    public TestIdentity Test { get; } = new($"{number}", $"test {number}");

    public CancellationToken CancellationToken => CancellationToken.None;

    public void WriteOutput(string text)
    {
    }

    public void Attach(string name, string path)
    {
    }
}
