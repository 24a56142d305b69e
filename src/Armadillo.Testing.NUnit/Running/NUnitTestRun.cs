using System.Globalization;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using NUnit.Framework;
using NUnit.Framework.Internal;

namespace Armadillo.Testing.NUnit.Running;

/// <summary>One attempt at an NUnit test.</summary>
internal sealed class NUnitTestRun(TestExecutionContext context) : ITestRun
{
    // NUnit itself creates the class and runs the body, so the run cannot be passed as an argument.
    public static AsyncLocal<NUnitTestRun?> Current { get; } = new();

    public TestIdentity Test { get; } = new(
        string.Create(CultureInfo.InvariantCulture, $"{context.CurrentTest.Id} {context.CurrentRepeatCount} {context.CurrentTest.FullName}"),
        context.CurrentTest.FullName,
        context.CurrentTest.ClassName,
        context.CurrentTest.MethodName);

    /// <summary>NUnit creates the token of <c>CancelAfter</c> inside the scope.</summary>
    public CancellationToken CancellationToken => context.CancellationToken;

    public int OutputLength => context.CurrentResult.Output.Length;

    /// <summary>Set while the test has its topologies.</summary>
    public TestScope? Scope { get; set; }

    /// <summary>What the body threw.</summary>
    public Exception? BodyException { get; set; }

    public void WriteOutput(string text)
    {
        try
        {
            context.CurrentResult.OutWriter.WriteLine(text);
        }
        catch (ObjectDisposedException)
        {
            // The writer, which belongs to NUnit, has been closed.
        }
    }

    public void Attach(string name, string path)
    {
        // Not every runner shows attachments.
        WriteOutput($"attached: {name} ({path})");
        TestContext.AddTestAttachment(path, name);
    }
}
