using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.NotesProgram;
using Microsoft.AspNetCore.Mvc.Testing;

namespace Armadillo.Testing.AspNetCore.Tests;

/// <summary>A class fixture uses the fixture of its collection before the adapter has started that.</summary>
[Collection(nameof(Definition))]
public sealed class FirstUseTests(FirstUseTests.SetUp setUp) : IClassFixture<FirstUseTests.SetUp>
{
    [Theory]
    [InlineData("one")]
    [InlineData("two")]
    public async Task Simultaneous_uses_start_each_application_once_and_before_the_baseline(string text)
    {
        Assert.Equal(2, setUp.HostCount);
        Assert.Equal("seed startup", await setUp.Client.GetStringAsync("/notes"));
        await setUp.Client.PostAsync($"/notes/{text}", null);
    }

    public sealed class Unstarted : Notebook;

    [CollectionDefinition(nameof(Definition))]
    public sealed class Definition : ICollectionFixture<Unstarted>;

    public sealed class SetUp
    {
        public SetUp(Unstarted notebook)
        {
            Assert.Equal(0, notebook.HostCount);
            WebApplicationFactory<Notes> factory = notebook;
            var derived = factory.WithWebHostBuilder(builder => builder.UseSetting("Migrates", "false"));
            Func<object>[] uses =
            [
                factory.CreateClient, () => factory.Server, () => factory.Services, () => notebook.GetServer<ArangoServer>(),
                derived.CreateClient, () => derived.Server,
            ];
            Client = (HttpClient)Task.WhenAll(uses.Select(Task.Run)).GetAwaiter().GetResult()[0];
            HostCount = notebook.HostCount;
        }

        public HttpClient Client { get; }

        public int HostCount { get; }
    }
}

public sealed class OwnSetUpTests(OwnSetUpTests.Eager notebook) : IClassFixture<OwnSetUpTests.Eager>
{
    [Theory]
    [InlineData("one")]
    [InlineData("two")]
    public async Task A_fixture_can_use_its_application_in_its_constructor_and_its_set_up(string text)
    {
        Assert.Equal("initial seed startup", await notebook.Client.GetStringAsync("/notes"));
        await notebook.Client.PostAsync($"/notes/{text}", null);
    }

    public sealed class Eager : Notebook, IAsyncLifetime
    {
        public Eager() => Client = CreateClient();

        public HttpClient Client { get; }

        public Task InitializeAsync() => this.OnceAsync("initial", token => Client.PostAsync("/notes/initial", null, token));

        Task IAsyncLifetime.DisposeAsync() => Task.CompletedTask;
    }
}
