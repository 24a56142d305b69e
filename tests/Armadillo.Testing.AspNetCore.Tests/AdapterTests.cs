using System.Net;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;

namespace Armadillo.Testing.AspNetCore.Tests;

public sealed class FailureTests(Notebook notebook, ArangoServer server, IFaults faults, FailurePointSet points)
{
    private readonly HttpClient _client = notebook.CreateClient();

    [Fact]
    public async Task A_named_point_of_the_test_reaches_the_request()
    {
        await points.SetAsync("adding", Fail.Throw());

        await AssertRequestFailsAsync();
    }

    [Fact]
    public async Task A_point_at_a_request_needs_no_attribute()
    {
        await server.Instance.FailurePoints.SetAsync(Requests.Writing("notes"), ArangoErrors.WriteConflict.Once());

        await AssertRequestFailsAsync();
    }

    [Fact]
    public async Task A_link_fault_needs_no_attribute()
    {
        await faults.CutAfterAsync(server.Instance.Connections, 0);

        await AssertRequestFailsAsync();
    }

    private async Task AssertRequestFailsAsync() =>
        Assert.Equal(HttpStatusCode.InternalServerError, (await _client.PostAsync("/notes/one", null)).StatusCode);
}

public sealed class IsolatedResourceTests(Notebook notebook, TestDatabase database)
{
    [Theory]
    [InlineData("one")]
    [InlineData("two")]
    public async Task The_data_of_the_application_is_reset_all_the_same(string text)
    {
        await database.CreateCollectionAsync(text);

        Assert.Equal("seed startup", await notebook.ListAsync());
        await notebook.CreateClient().PostAsync($"/notes/{text}", null);
    }
}

public sealed class SharedDataTests(SharedDataTests.SharedNotebook notebook) : IClassFixture<SharedDataTests.SharedNotebook>
{
    [Theory]
    [InlineData("one")]
    [InlineData("two")]
    public async Task A_test_finds_what_the_last_one_has_left(string text)
    {
        Assert.Contains(notebook.LastNote, await notebook.ListAsync(), StringComparison.Ordinal);
        await notebook.CreateClient().PostAsync($"/notes/{text}", null);
        notebook.LastNote = text;
    }

    public sealed class SharedNotebook : Notebook
    {
        public override bool TestsShareData => true;

        public string LastNote { get; set; } = "seed";
    }
}
