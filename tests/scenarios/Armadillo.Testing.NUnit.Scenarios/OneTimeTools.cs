namespace Armadillo.Testing.Scenarios;

[FixtureLifeCycle(LifeCycle.SingleInstance)]
[RequiresTool("a-tool-of-the-class")]
public sealed class ToolFromOneTimeMethod
{
    private static int _instanceCount;

    public ToolFromOneTimeMethod() => _instanceCount++;

    [OneTimeSetUp]
    public static void Install() => InstallingServer.Install("a-tool-of-the-class");

    [Test]
    public void Test() => Check.True(_instanceCount == 1);
}

[RequiresTool("a-tool-that-nobody-has")]
public sealed class ToolMissingInOneTimeMethod
{
    [OneTimeSetUp]
    [OneTimeTearDown]
    public static Task UseToolAsync() => Task.FromException(new FileNotFoundException());

    [Test]
    public void Test() => Check.True(false, "it ran");
}

[FixtureLifeCycle(LifeCycle.SingleInstance)]
[RequiresTool("a-tool-that-nobody-has")]
public sealed class ToolMissingInConstructor
{
    public ToolMissingInConstructor() => throw new FileNotFoundException();

    [Test]
    public void Test() => Check.True(false, "it ran");
}

[FixtureLifeCycle(LifeCycle.SingleInstance)]
[RequiresTool("a-tool-that-nobody-has")]
public sealed class ToolMissingInDisposal : IDisposable
{
    private FileStream _tool = null!;

    [OneTimeSetUp]
    public void Open() => _tool = File.OpenRead("a-tool-that-nobody-has");

    [Test]
    public void Test() => Check.True(false, "it ran");

    public void Dispose() => _tool.Dispose();
}
