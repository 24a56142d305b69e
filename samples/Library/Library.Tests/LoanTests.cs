using System.Net;
using System.Net.Http.Json;

namespace Library.Tests;

/// <summary>Each test starts with the documents of the folder data. One application serves all classes.</summary>
public sealed class LibraryServer() : WebFixture<Program>(
    new SingleServerSpec { Name = "Library", Migrations = [ArangoMigration.FromDirectory("data")] });

public sealed class LoanTests(LibraryServer library)
{
    [Theory]
    [InlineData("ann", "bob")]
    [InlineData("bob", "ann")]
    public async Task A_book_is_lent_only_once(string first, string second)
    {
        var client = library.CreateClient();

        Assert.Equal(HttpStatusCode.Created, (await client.PostAsync($"/members/{first}/loans/emma", null)).StatusCode);
        Assert.Equal(HttpStatusCode.Conflict, (await client.PostAsync($"/members/{second}/loans/emma", null)).StatusCode);
    }
}

public sealed class MemberTests(LibraryServer library, ArangoServer server)
{
    [Fact]
    public async Task A_member_sees_the_seeded_loan_and_a_new_one()
    {
        var client = library.CreateClient();

        await client.PostAsync("/members/bob/loans/emma", null);

        Assert.Equal(["Emma", "Ivanhoe"], await client.GetFromJsonAsync<List<string>>("/members/bob/loans"));
    }

    [Fact]
    public async Task An_unknown_member_gets_no_book()
    {
        var response = await library.CreateClient().PostAsync("/members/nobody/loans/emma", null);

        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
        Assert.Single(await server.Database.QueryAsync("FOR loan IN loans RETURN loan"));
    }
}
