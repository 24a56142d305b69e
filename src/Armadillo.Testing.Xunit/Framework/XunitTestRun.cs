using System.Globalization;
using System.Text;
using Armadillo.Testing.Kits;
using Xunit.Abstractions;

namespace Armadillo.Testing.Xunit.Framework;

/// <summary>A test of xUnit v2. Its output is collected and added to the test's own output at the end. Attachments are paths in the output.</summary>
internal sealed class XunitTestRun(ITest test, CancellationToken cancellationToken) : ITestRun, IServiceProvider, ITestOutputHelper
{
    private readonly StringBuilder _output = new();

    public TestIdentity Test { get; } = new(
        $"{test.TestCase.UniqueID} {test.DisplayName}", test.DisplayName, test.TestCase.TestMethod.TestClass.Class.Name, test.TestCase.TestMethod.Method.Name);

    public CancellationToken CancellationToken => cancellationToken;

    public string Output
    {
        get
        {
            lock (_output)
            {
                return _output.ToString();
            }
        }
    }

    public void WriteOutput(string text)
    {
        lock (_output)
        {
            _output.AppendLine(text);
        }
    }

    public void Attach(string name, string path) => WriteOutput($"attached: {name} ({path})");

    /// <summary>xUnit creates its own output only for a class that asks for it.</summary>
    public object? GetService(Type serviceType) => serviceType == typeof(ITestOutputHelper) ? this : null;

    void ITestOutputHelper.WriteLine(string message) => WriteOutput(message);

    void ITestOutputHelper.WriteLine(string format, params object[] args) =>
        WriteOutput(string.Format(CultureInfo.CurrentCulture, format, args));
}
