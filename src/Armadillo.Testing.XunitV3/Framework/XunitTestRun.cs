using Armadillo.Testing.Kits;
using Xunit;
using Xunit.Sdk;
using Xunit.v3;

namespace Armadillo.Testing.XunitV3.Framework;

/// <summary>One test of xUnit v3: its output, its attachments and its token are xUnit's.</summary>
internal sealed class XunitTestRun(IXunitTest test, ITestContext context) : ITestRun, IServiceProvider
{
    public TestIdentity Test { get; } = new(test.UniqueID, test.TestDisplayName, test.TestCase.TestClassName, test.TestCase.TestMethodName);

    public CancellationToken CancellationToken { get; } = context.CancellationToken;

    public int OutputLength => context.TestOutputHelper?.Output.Length ?? 0;

    public object? GetService(Type serviceType)
    {
        if (serviceType == typeof(ITestOutputHelper))
        {
            return context.TestOutputHelper;
        }

        return serviceType == typeof(ITestContextAccessor) ? TestContextAccessor.Instance : null;
    }

    public void WriteOutput(string text)
    {
        try
        {
            context.TestOutputHelper?.WriteLine(text);
        }
        catch (InvalidOperationException)
        {
            // xUnit has closed the output: the test is over.
        }
    }

    public void Attach(string name, string path)
    {
        // Not every runner shows attachments.
        WriteOutput($"attached: {name} ({path})");
        var uniqueName = AttachmentName.GetUniqueName(name, context.Attachments);
        if (AttachmentName.IsText(path))
        {
            context.AddAttachment(uniqueName, File.ReadAllText(path));
        }
        else
        {
            context.AddAttachment(uniqueName, File.ReadAllBytes(path), AttachmentName.BundleMediaType);
        }
    }
}

/// <summary>xUnit refuses a second attachment of the same name; two topologies may have an instance of the same name.</summary>
internal static class AttachmentName
{
    /// <summary>Media type of attachments that are not text: failure bundles.</summary>
    public const string BundleMediaType = "application/zip";

    public static bool IsText(string path) => Path.GetExtension(path) != ".zip";

    public static string GetUniqueName(string name, IReadOnlyDictionary<string, TestAttachment>? attachments)
    {
        // xUnit gives a text attachment its extension itself.
        var baseName = Path.GetExtension(name) == ".txt" ? Path.GetFileNameWithoutExtension(name) : name;
        var uniqueName = baseName;
        for (var number = 2; attachments?.ContainsKey(uniqueName) == true; number++)
        {
            uniqueName = $"{baseName}-{number}";
        }

        return uniqueName;
    }
}
