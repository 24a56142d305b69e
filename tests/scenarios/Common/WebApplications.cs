using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.NotesProgram;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Scenarios;

public sealed class Notebook()
    : WebFixture<Notes>(new SingleServerSpec { Name = "Notes", Arangod = Arangod.Emulator(), Authentication = false })
{
    private static int _startCount;

    public static int StartCount => _startCount;

    protected override void ConfigureWebHost(IWebHostBuilder builder) => Interlocked.Increment(ref _startCount);

    protected override void ConfigureFixtureServices(IServiceCollection services) => ScenarioRoot.Use(services, nameof(Notebook));
}

/// <summary>Each test begins with what the application has written at its one start.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class WebApplications(Notebook notebook, ArangoServer server)
{
    private readonly HttpClient _client = notebook.CreateClient();

    [Test]
    public Task A_writes() => CheckAndWriteAsync("first");

    [Test]
    public Task B_finds_the_baseline() => CheckAndWriteAsync("second");

    private async Task CheckAndWriteAsync(string text)
    {
        Check.Equal(1, Notebook.StartCount);
        Check.Equal(server, notebook.GetServer<ArangoServer>());
        Check.Equal("startup", await _client.GetStringAsync("/notes"));
        (await _client.PostAsync($"/notes/{text}", null)).EnsureSuccessStatusCode();
    }
}

// NUnit needs an assembly attribute for this, which Armadillo.Testing.Examples.AssemblyWide.NUnit.Tests has.
#if !NUNIT
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class SecondWebClass(Notebook notebook)
{
    [Test]
    public async Task Has_the_same_application()
    {
        Check.Equal("startup", await notebook.CreateClient().GetStringAsync("/notes"));
        Check.Equal(1, Notebook.StartCount);
    }
}
#endif
