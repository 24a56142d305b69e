namespace ServerTests1;

/// <summary>Any program and its arguments; {port} and {data} are filled in.</summary>
public sealed class WebServer() : ServerFixture(
    OperatingSystem.IsWindows() ? "python" : "python3", "-m", "http.server", "{port}", "--bind", "127.0.0.1", "--directory", "{data}");

#if (isXunit)
public sealed class PageTests(WebServer server) : IClassFixture<WebServer>
#endif
#if (framework == "nunit")
[TopologyTests]
public sealed class PageTests(WebServer server)
#endif
#if (framework == "tunit")
public sealed class PageTests(WebServer server)
#endif
#if (framework == "mstest")
[TopologyTests]
public sealed partial class PageTests(WebServer server)
#endif
{
#if (isXunit)
    [Fact]
#endif
#if (framework == "nunit" || framework == "tunit")
    [Test]
#endif
#if (framework == "mstest")
    [TestMethod]
#endif
    public async Task The_server_answers()
    {
        var answer = await server.HttpClient.GetAsync("/");

#if (isXunit)
        Assert.Equal(200, (int)answer.StatusCode);
#endif
#if (framework == "nunit")
        Assert.That((int)answer.StatusCode, Is.EqualTo(200));
#endif
#if (framework == "mstest")
        Assert.AreEqual(200, (int)answer.StatusCode);
#endif
#if (framework == "tunit")
        await Assert.That((int)answer.StatusCode).IsEqualTo(200);
#endif
    }
}
