using Armadillo.Testing.Tests.Baselines;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.AspNetCore.Tests;

public sealed class CacheResetTests
{
    private int _loadCount;

    [Fact]
    public async Task A_reset_evicts_what_a_test_has_cached_and_keeps_the_entries_of_the_startup()
    {
        await using var tests = new TestSeries<Scripted>(() => new Scripted().With(ServeAsync));
        HttpClient? copy = null;
        string[] paths = ["/memory", "/hybrid", "/output"];
        var seen = new List<string>();

        for (var test = 0; test < 3; test++)
        {
            await tests.RunAsync(async () =>
            {
                // An application that a test starts is not in the baseline.
                copy ??= tests.Fixture.Copy(ServeAsync).CreateClient();
                foreach (var client in new[] { tests.Fixture.CreateClient(), copy })
                {
                    Assert.Equal("warm, original", await client.GetStringAsync("/startup"));
                    foreach (var path in paths)
                    {
                        seen.Add(await client.GetStringAsync(path));
                        Assert.Equal(seen[^1], await client.GetStringAsync(path));
                    }
                }
            });
        }

        Assert.Distinct(seen);
    }

    private Task ServeAsync(WebApplicationBuilder builder)
    {
        builder.Services.AddOutputCache(options => options.DefaultExpirationTimeSpan = TimeSpan.FromDays(1)).AddHybridCache();
        var app = builder.Build();
        var memory = app.Services.GetRequiredService<IMemoryCache>();
        memory.Set("kept", "warm");
        memory.Set("replaced", "original");
        app.UseOutputCache();
        app.MapGet("/startup", () =>
        {
            var entries = $"{memory.Get("kept")}, {memory.Get("replaced")}";
            memory.Set("replaced", "of a test");
            return entries;
        });
        app.MapGet("/memory", () => memory.GetOrCreate("memory", _ => Load()));
        app.MapGet("/hybrid", (HybridCache cache) => cache.GetOrCreateAsync("hybrid", _ => ValueTask.FromResult(Load())));
        app.MapGet("/output", Load).CacheOutput();
        return app.RunAsync();
    }

    private string Load() => $"{Interlocked.Increment(ref _loadCount)}";
}
