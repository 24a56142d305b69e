using System.Net;
using System.Net.Http.Json;
using Club.Web;

namespace Club.Tests;

public sealed class MemberTests(ClubFactory club) : IClassFixture<ClubFactory>
{
    private readonly HttpClient _client = club.CreateClient();

    [Fact]
    public async Task A_new_member_can_be_found()
    {
        var id = await club.AddMemberAsync("Ann");

        Assert.Equal(new Member(id, "Ann", WantsNewsletter: false, Credit: 0), await GetAsync(id));
    }

    [Fact]
    public async Task A_new_member_gets_one_mail()
    {
        await club.AddMemberAsync("Wanda");

        Assert.Single(club.Mailer.Recipients, "Wanda@example.org");
    }

    [Fact]
    public async Task An_address_can_register_only_once()
    {
        await club.AddMemberAsync("Ann");

        var response = await _client.PostAsJsonAsync("/members", new NewMember("Ann@example.org", "Annie"));

        Assert.Equal(HttpStatusCode.Conflict, response.StatusCode);
    }

    [Fact]
    public async Task An_address_needs_an_at_sign() =>
        Assert.Equal(HttpStatusCode.BadRequest, (await _client.PostAsJsonAsync("/members", new NewMember("ann", "Ann"))).StatusCode);

    [Fact]
    public async Task An_unknown_member_is_not_found() =>
        Assert.Equal(HttpStatusCode.NotFound, (await _client.GetAsync("/members/7")).StatusCode);

    [Fact]
    public async Task A_member_can_be_renamed()
    {
        var id = await club.AddMemberAsync();

        await _client.PutAsync($"/members/{id}/name?name=Annie", null);

        Assert.Equal("Annie", (await GetAsync(id)).Name);
    }

    [Fact]
    public async Task A_member_can_subscribe_to_the_newsletter()
    {
        var id = await club.AddMemberAsync();

        await _client.PutAsync($"/members/{id}/newsletter?wanted=true", null);

        Assert.True((await GetAsync(id)).WantsNewsletter);
    }

    [Fact]
    public async Task A_subscription_keeps_the_new_name()
    {
        var id = await club.AddMemberAsync();

        await _client.PutAsync($"/members/{id}/name?name=Annie", null);
        await _client.PutAsync($"/members/{id}/newsletter?wanted=true", null);

        Assert.Equal(new Member(id, "Annie", WantsNewsletter: true, Credit: 0), await GetAsync(id));
    }

    [Fact]
    public async Task An_unknown_member_cannot_be_deleted() =>
        Assert.Equal(HttpStatusCode.NotFound, (await _client.DeleteAsync("/members/7")).StatusCode);

    private async Task<Member> GetAsync(int id) => (await _client.GetFromJsonAsync<Member>($"/members/{id}"))!;
}
