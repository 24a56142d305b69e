using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.AspNetCore.Tests.Level1;

/// <summary><c>CreateHostBuilder</c> gets the fixture's values as arguments, unless the application fails because of them.</summary>
public sealed class ArgumentTests
{
    [Fact]
    public async Task An_application_that_takes_an_argument_for_a_file_starts_without_any()
    {
        ScriptedProgram.HostBuilderScript.Value = args => Host.CreateDefaultBuilder().ConfigureAppConfiguration(sources => sources
            .AddJsonFile(args.FirstOrDefault() ?? "missing.json", optional: args.Length == 0)
            .AddInMemoryCollection([new("Early", $"{args.Length}")]));
        await using var shop = new WithHostBuilder();

        await shop.StartAsync();

        Assert.Equal("0", shop.Services.GetRequiredService<IConfiguration>()["Early"]);
    }

    [Fact]
    public async Task Any_other_application_gets_them_and_a_failed_test_says_so()
    {
        await using var tests = new TestSeries<WithHostBuilder>(() => new());

        var output = await tests.RunFailingAsync(() => throw new InvalidOperationException("on purpose"));

        Assert.Equal("fixture", tests.Fixture.Services.GetRequiredService<IConfiguration>()["Early"]);
        Assert.Contains("return Program.CreateHostBuilder([])", output, StringComparison.Ordinal);
    }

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
            IsLevel1 = true;
            Settings["ConnectionStrings:Notes"] = "fixture";
        }
    }
}
