using System.Net;
using System.Net.Http.Json;
using Club.Web;

namespace Club.Tests;

public sealed class SalesTests(ClubFactory club) : IClassFixture<ClubFactory>
{
    private readonly HttpClient _client = club.CreateClient();

    [Fact]
    public async Task A_voucher_gives_credit()
    {
        var member = await AddMemberWithVoucherAsync();

        await PostAsync($"/vouchers/SPRING/redeem?member={member}");

        Assert.Equal(500, (await _client.GetFromJsonAsync<Member>($"/members/{member}"))!.Credit);
    }

    [Fact]
    public async Task A_voucher_works_only_once()
    {
        var member = await AddMemberWithVoucherAsync();
        await PostAsync($"/vouchers/SPRING/redeem?member={member}");

        Assert.Equal(HttpStatusCode.Conflict, await PostAsync($"/vouchers/SPRING/redeem?member={member}"));
    }

    [Fact]
    public async Task An_unknown_voucher_is_not_found() =>
        Assert.Equal(HttpStatusCode.NotFound, await PostAsync("/vouchers/NONE/redeem?member=1"));

    [Fact]
    public async Task A_new_order_is_open() => Assert.Equal("open", await GetStateAsync(await OrderAsync()));

    [Fact]
    public async Task An_order_can_be_cancelled()
    {
        var order = await OrderAsync();

        await PostAsync($"/orders/{order}/cancel");

        Assert.Equal("cancelled", await GetStateAsync(order));
    }

    [Fact]
    public async Task An_order_can_be_shipped()
    {
        var order = await OrderAsync();

        await PostAsync($"/orders/{order}/ship");

        Assert.Equal("shipped", await GetStateAsync(order));
    }

    [Fact]
    public async Task A_shipped_order_cannot_be_cancelled()
    {
        var order = await OrderAsync();
        await PostAsync($"/orders/{order}/ship");

        Assert.Equal(HttpStatusCode.Conflict, await PostAsync($"/orders/{order}/cancel"));
    }

    [Fact]
    public async Task A_member_can_book_a_course() =>
        Assert.Equal(HttpStatusCode.NoContent, await BookAsync(await AddCourseAsync(places: 1), await club.AddMemberAsync()));

    [Fact]
    public async Task Two_members_can_book_one_course()
    {
        var (course, ann, bob) = (await AddCourseAsync(places: 2), await club.AddMemberAsync("Ann"), await club.AddMemberAsync("Bob"));
        await BookAsync(course, ann);

        Assert.Equal(HttpStatusCode.NoContent, await BookAsync(course, bob));
    }

    [Fact]
    public async Task A_full_course_cannot_be_booked() =>
        Assert.Equal(HttpStatusCode.Conflict, await BookAsync(await AddCourseAsync(places: 0), await club.AddMemberAsync()));

    [Fact]
    public async Task A_member_books_a_course_only_once()
    {
        var (course, member) = (await AddCourseAsync(places: 2), await club.AddMemberAsync());
        await BookAsync(course, member);

        Assert.Equal(HttpStatusCode.Conflict, await BookAsync(course, member));
    }

    private async Task<int> AddMemberWithVoucherAsync()
    {
        await club.Database.QueryAsync("INSERT INTO vouchers VALUES ('SPRING', 500)");
        return await club.AddMemberAsync();
    }

    private async Task<int> AddCourseAsync(int places) =>
        (int)(await club.Database.QueryAsync("INSERT INTO courses VALUES (DEFAULT, 'Rowing', $1) RETURNING id", places))![0];

    private Task<HttpStatusCode> BookAsync(int course, int member) => PostAsync($"/courses/{course}/bookings?member={member}");

    private async Task<int> OrderAsync()
    {
        using var response = await _client.PostAsync($"/orders?member={await club.AddMemberAsync()}&item=towel", null);
        return await response.Content.ReadFromJsonAsync<int>();
    }

    private Task<string?> GetStateAsync(int order) => _client.GetFromJsonAsync<string>($"/orders/{order}/state");

    private async Task<HttpStatusCode> PostAsync(string path)
    {
        using var response = await _client.PostAsync(path, null);
        return response.StatusCode;
    }
}
