using System.Globalization;
using System.Text;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.MSTest.Running;

/// <summary>One attempt at a test of MSTest, or at one of its data rows. Output and attachments are collected and added to the result.</summary>
internal sealed class MSTestRun(ITestMethod method) : ITestRun, IServiceProvider
{
    // MSTest itself creates the class, so the run cannot be passed as an argument.
    public static AsyncLocal<MSTestRun?> Current { get; } = new();
    private static int _count;

    private readonly StringBuilder _output = new();
    private readonly List<string> _attachments = [];

    public TestIdentity Test { get; } = CreateIdentity(method);

    /// <summary>Set while the test has its topologies.</summary>
    public TestScope? Scope { get; set; }

    /// <summary>Known from the construction of the class on.</summary>
    public TestContext? Context { get; set; }

    public CancellationToken CancellationToken => Context?.CancellationToken ?? CancellationToken.None;

    public object? GetService(Type serviceType) => serviceType == typeof(TestContext) ? Context : null;

    public void WriteOutput(string text)
    {
        lock (_output)
        {
            _output.AppendLine(text);
        }
    }

    public void Attach(string name, string path)
    {
        // Not every runner shows attachments.
        WriteOutput($"attached: {name} ({path})");
        lock (_output)
        {
            _attachments.Add(path);
        }
    }

    public void AddTo(TestResult result)
    {
        lock (_output)
        {
            result.LogOutput += _output.ToString();
            result.ResultFiles = [.. result.ResultFiles ?? [], .. _attachments];
        }
    }

    private static TestIdentity CreateIdentity(ITestMethod method)
    {
        var arguments = (method.Arguments ?? []).Select(value => Convert.ToString(value, CultureInfo.InvariantCulture)).ToList();
        var name = $"{method.TestClassName}.{method.TestMethodName}{(arguments.Count == 0 ? "" : $"({string.Join(", ", arguments)})")}";
        var id = string.Create(CultureInfo.InvariantCulture, $"{Interlocked.Increment(ref _count)} {name}");
        return new TestIdentity(id, name, method.TestClassName, method.TestMethodName);
    }
}
