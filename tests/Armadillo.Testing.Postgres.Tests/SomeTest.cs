using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>A test that no framework runs.</summary>
internal sealed class SomeTest(string name) : ITestRun
{
    public TestIdentity Test { get; } = new(name, name);

    public CancellationToken CancellationToken => CancellationToken.None;

    public void WriteOutput(string text)
    {
    }

    public void Attach(string name, string path)
    {
    }
}

/// <summary>A test class that wants a database.</summary>
internal sealed class AsksForDatabase(TestDatabase database)
{
    public TestDatabase Database => database;
}
