using Armadillo.Testing.Tests;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.AspNetCore.Tests.Level1;

/// <summary>Only a <c>CreateHostBuilder</c> that needs the fixture's values gets them as arguments.</summary>
public sealed class ArgumentTests
{
    [Fact]
    public async Task An_application_that_reads_its_arguments_gets_none() => Assert.Equal("0", await ReadAsync(args =>
        Host.CreateDefaultBuilder(args).ConfigureAppConfiguration(sources => Store(sources, $"{args.Length}"))));

    [Fact]
    public async Task A_callback_that_loads_the_arguments_sees_the_value_of_the_fixture() => Assert.Equal("fixture", await ReadAsync(args =>
        Host.CreateDefaultBuilder().ConfigureAppConfiguration(sources => ScriptedProgram.ReadEarly(AddOwn(sources, args)))));

    [Fact]
    public async Task So_does_a_separate_builder() => Assert.Equal("fixture", await ReadAsync(args =>
    {
        var value = AddOwn(new ConfigurationBuilder(), args).Build().GetConnectionString("Notes");
        return Host.CreateDefaultBuilder(args).ConfigureAppConfiguration(sources => Store(sources, value));
    }));

    [Fact]
    public async Task An_application_that_cannot_start_without_them_gets_them_at_its_second_start()
    {
        ScriptedProgram.HostBuilderScript.Value = args => Host.CreateDefaultBuilder().ConfigureAppConfiguration(
            sources => Store(sources, args.Single(text => text.StartsWith("--Mail=", StringComparison.Ordinal))));
        await using var classes = new PooledClasses();

        var shop = await classes.BeginAsync<ParsingByHand>();

        Assert.Equal("--Mail=off", shop.Services.GetRequiredService<IConfiguration>()["Early"]);
    }

    private static void Store(IConfigurationBuilder sources, string? value) => sources.AddInMemoryCollection([new("Early", value)]);

    private static IConfigurationBuilder AddOwn(IConfigurationBuilder sources, string[] args) =>
        sources.AddInMemoryCollection([new("ConnectionStrings:Notes", "own")]).AddCommandLine(args);

    private static async Task<string?> ReadAsync(Func<string[], IHostBuilder> createHostBuilder)
    {
        ScriptedProgram.HostBuilderScript.Value = createHostBuilder;
        await using var shop = new Scripted { UsesHostBuilder = true, IsLevel1 = true };
        shop.Settings["ConnectionStrings:Notes"] = "fixture";
        await shop.StartAsync();
        return shop.Services.GetRequiredService<IConfiguration>()["Early"];
    }

    private sealed class ParsingByHand : Scripted
    {
        public ParsingByHand()
        {
            UsesHostBuilder = true;
            IsLevel1 = true;
            Settings["Mail"] = "off";
        }
    }
}
