using System.Net;
using System.Net.Http.Json;
using Armadillo.Testing.ArangoDb;
using Microsoft.AspNetCore.Mvc.Testing;

namespace Library.Tests;

// Each test has its own database with the documents of the folder data, so the tests of these classes run in parallel.
#region docs/servers/arangodb.md
public sealed class LibraryServer() : SingleServerFixture(ArangoMigration.FromDirectory("data"));

public sealed class LoanTests(TestDatabase database) : IClassFixture<LibraryServer>, IDisposable
{
    private readonly WebApplicationFactory<Program> _library = new WebApplicationFactory<Program>()
        .WithWebHostBuilder(builder => builder.UseSetting("ConnectionStrings:Library", database.ConnectionString));

    public void Dispose() => _library.Dispose();

    [Theory]
    [InlineData("ann", "bob")]
    [InlineData("bob", "ann")]
    public async Task A_book_is_lent_only_once(string first, string second)
    {
        var client = _library.CreateClient();

        Assert.Equal(HttpStatusCode.Created, (await client.PostAsync($"/members/{first}/loans/emma", null)).StatusCode);
        Assert.Equal(HttpStatusCode.Conflict, (await client.PostAsync($"/members/{second}/loans/emma", null)).StatusCode);
    }
}
#endregion

public sealed class MemberTests(TestDatabase database) : IClassFixture<LibraryServer>, IDisposable
{
    private readonly WebApplicationFactory<Program> _library = new WebApplicationFactory<Program>()
        .WithWebHostBuilder(builder => builder.UseSetting("ConnectionStrings:Library", database.ConnectionString));

    public void Dispose() => _library.Dispose();

    [Fact]
    public async Task A_member_sees_the_seeded_loan_and_a_new_one()
    {
        var client = _library.CreateClient();

        await client.PostAsync("/members/bob/loans/emma", null);

        Assert.Equal(["Emma", "Ivanhoe"], await client.GetFromJsonAsync<List<string>>("/members/bob/loans"));
    }

    [Fact]
    public async Task An_unknown_member_gets_no_book()
    {
        var response = await _library.CreateClient().PostAsync("/members/nobody/loans/emma", null);

        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
        Assert.Single(await database.QueryAsync("FOR loan IN loans RETURN loan"));
    }
}
