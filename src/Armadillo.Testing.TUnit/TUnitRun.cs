using System.Globalization;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.TUnit;

/// <summary>One attempt at a test of TUnit: its output, its attachments and its token are TUnit's.</summary>
internal sealed class TUnitRun(TestContext context) : ITestRun, IServiceProvider
{
    private const string Key = "Armadillo.Testing";

    public TestIdentity Test { get; } = CreateIdentity(context);

    /// <summary>Set while the test has its topologies.</summary>
    public TestScope? Scope { get; set; }

    public CancellationToken CancellationToken => context.Execution.CancellationToken;

    public int OutputLength => context.Output.GetStandardOutput().Length;

    /// <summary>The run of a test whose class has been created.</summary>
    public static TUnitRun? Find(TestContext context) => context.StateBag.Items.GetValueOrDefault(Key) as TUnitRun;

    /// <summary>Lets <see cref="Find"/> return this run, or none after the end of the scope.</summary>
    public void SetCurrent(bool isCurrent) => context.StateBag.Items[Key] = isCurrent ? this : null;

    public object? GetService(Type serviceType) => serviceType == typeof(TestContext) ? context : null;

    public void WriteOutput(string text) => context.Output.WriteLine(text);

    public void Attach(string name, string path)
    {
        // Not every runner shows attachments.
        WriteOutput($"attached: {name} ({path})");
        context.Output.AttachArtifact(path, name);
    }

    private static TestIdentity CreateIdentity(TestContext context)
    {
        var details = context.Metadata.TestDetails;
        var className = details.ClassType.FullName!;
        var id = string.Create(CultureInfo.InvariantCulture, $"{details.TestId} {context.Execution.CurrentRetryAttempt}");
        return new TestIdentity(id, $"{className}.{context.Metadata.DisplayName}", className, details.MethodName);
    }
}
