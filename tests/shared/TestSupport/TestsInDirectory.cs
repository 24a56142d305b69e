namespace Armadillo.TestSupport;

/// <summary>A test class whose tests each have a temporary directory, which is deleted after the test.</summary>
/// <param name="prefix">The beginning of its name.</param>
public abstract class TestsInDirectory(string prefix) : IDisposable
{
    protected string Root { get; } = Directory.CreateTempSubdirectory(prefix).FullName;

    public void Dispose()
    {
        Directory.Delete(Root, recursive: true);
        GC.SuppressFinalize(this);
    }
}
