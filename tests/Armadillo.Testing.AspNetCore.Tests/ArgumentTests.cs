using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.AspNetCore.Tests;

/// <summary><c>CreateHostBuilder</c> gets the fixture's values as arguments.</summary>
public sealed class ArgumentTests
{
    [Fact]
    public async Task The_error_of_a_copy_stays_as_it_is_and_later_copies_keep_the_arguments()
    {
        await using var shop = new WithHostBuilder();
        await shop.StartAsync();
        var error = new ArgumentException("Region is missing in --ConnectionStrings:Notes=fixture");
        await using var failing = shop.WithWebHostBuilder(web => web.ConfigureServices(_ => throw error));
        await using var later = shop.WithWebHostBuilder(_ => { });

        Assert.Same(error, Record.Exception(() => failing.Services));
        Assert.Equal("fixture", later.Services.GetRequiredService<IConfiguration>()["Early"]);
    }

    private sealed class WithHostBuilder : Scripted
    {
        public WithHostBuilder()
        {
            UsesHostBuilder = true;
            Settings["ConnectionStrings:Notes"] = "fixture";
        }
    }
}
