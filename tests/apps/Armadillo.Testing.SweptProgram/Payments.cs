namespace Armadillo.Testing.SweptProgram;

/// <summary>Calls another instance through the standard resilience handler, which also retries a POST.</summary>
internal static class Payments
{
    public static void AddClient(IServiceCollection services, Uri address) => services
        .AddHttpClient(nameof(Payments), client => client.BaseAddress = address)
        .AddStandardResilienceHandler(options => options.Retry.Delay = TimeSpan.FromMilliseconds(10));

    public static async Task PayAsync(HttpContext context)
    {
        var client = context.RequestServices.GetRequiredService<IHttpClientFactory>().CreateClient(nameof(Payments));
        using var content = new StringContent("10 EUR");
        using var response = await client.PostAsync($"/charges{context.Request.QueryString}", content);
        response.EnsureSuccessStatusCode();
    }
}
