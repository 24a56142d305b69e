using System.Net;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Serilog;

namespace Armadillo.Testing.AspNetCore.Tests;

public sealed class ApplicationStartTests
{
    [Theory]
    [InlineData(true, "has ended during its start.*FormatException: bad script\nIts last log lines:\n.*migrating")]
    [InlineData(false, "without ever building.*FormatException: bad script")]
    public async Task A_Main_that_has_caught_its_exception_fails_the_start_with_the_cause(bool builds, string message)
    {
        await using var shop = new Scripted().With(builder => Record.ExceptionAsync(() =>
        {
            if (builds)
            {
                builder.Build().Logger.Log(LogLevel.Warning, default, "migrating", null, (text, _) => text);
            }

            throw new FormatException("bad script");
        }));

        Assert.Matches(message, (await Assert.ThrowsAsync<InvalidOperationException>(() => shop.StartAsync())).Message);
    }

    [Fact]
    public async Task The_callbacks_of_CreateHostBuilder_see_the_server()
    {
        await using var shop = new Scripted { UsesHostBuilder = true };
        await shop.StartAsync();

        Assert.Equal(shop.Topology["Notes"].Access["connectionString"], shop.Services.GetRequiredService<IConfiguration>()["Early"]);
        var copy = shop.WithWebHostBuilder(builder => builder.UseSetting("ConnectionStrings:Notes", "mine"));
        Assert.Equal("mine", copy.Services.GetRequiredService<IConfiguration>()["Early"]);
    }

    [Fact]
    public async Task An_argument_that_the_application_takes_for_a_file_is_explained_without_its_value()
    {
        ScriptedProgram.HostBuilderScript.Value = args => Host.CreateDefaultBuilder().ConfigureAppConfiguration(
            sources => sources.AddJsonFile(args.Single(text => text.StartsWith("--Mail", StringComparison.Ordinal))));
        await using var shop = new Scripted { UsesHostBuilder = true };
        shop.Settings["Mail"] = "Password=hunter2";

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => shop.StartAsync());

        Assert.Matches(@"(?s)'--Mail=…' was not found.*Program\.CreateHostBuilder\(\[]\)", failure.Message);
        Assert.DoesNotContain("hunter2", failure.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    [Needs("postgres")]
    public async Task An_error_that_quotes_a_part_of_an_argument_keeps_its_type_and_loses_the_secret()
    {
        var secret = "";
        ScriptedProgram.HostBuilderScript.Value = args => Host.CreateDefaultBuilder().ConfigureAppConfiguration(_ =>
        {
            secret = args.Single(text => text.StartsWith("--Key=", StringComparison.Ordinal))["--Key=".Length..];
            throw new AggregateException(new FormatException($"Unknown option {secret}"));
        });
        await using var shop = new Scripted(new PostgresSpec { Name = "Shop" }) { UsesHostBuilder = true };
        shop.Settings["Key"] = "{Shop:password}";

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => shop.StartAsync());

        var cause = Assert.IsType<AggregateException>(failure.InnerException);
        Assert.StartsWith("Unknown option", Assert.IsType<FormatException>(cause.InnerException).Message, StringComparison.Ordinal);
        Assert.DoesNotContain(secret, failure.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("http://localhost:5000")]
    public async Task Kestrel_takes_a_free_port(string? ownAddress)
    {
        await using var shop = new Scripted().With(builder => builder.Build().RunAsync(ownAddress));
        shop.Settings["AllowedHosts"] = "localhost";
        shop.UseKestrel();
        await shop.StartAsync();

        Assert.NotEqual(5000, shop.CreateClient().BaseAddress!.Port);
        Assert.Equal(HttpStatusCode.NotFound, (await shop.CreateClient().GetAsync("/")).StatusCode);
    }

    [Fact]
    public async Task The_endpoints_of_the_application_move_to_loopback()
    {
        await using var shop = new Scripted().With(builder =>
        {
            builder.Configuration["Kestrel:Endpoints:Site:Url"] = "http://*:0";
            builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Any, 0));
            return builder.Build().RunAsync();
        });
        shop.UseKestrel();
        await shop.StartAsync();

        var addresses = shop.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses;
        Assert.Equal(["127.0.0.1", "127.0.0.1"], addresses.Select(address => new Uri(address).Host));
        Assert.Equal(HttpStatusCode.NotFound, (await shop.CreateClient().GetAsync("/")).StatusCode);
    }

    [Theory]
    [InlineData(true, "/handled")]
    [InlineData(true, "/caught")]
    [InlineData(false, "/handled")]
    public async Task A_server_error_shows_its_exception_once(bool usesSerilog, string path)
    {
        await using var tests = new TestSeries<Scripted>(() => new Scripted().With(builder =>
        {
            if (usesSerilog)
            {
                builder.Services.AddSerilog(new LoggerConfiguration().CreateLogger());
            }

            var app = builder.Build();
            app.MapGet("/handled", Throw);
            app.MapGet("/caught", () => Results.StatusCode(Record.Exception(Throw) is null ? 200 : 500));
            return app.RunAsync();
        }));

        var output = await tests.RunFailingAsync(() => tests.Fixture.CreateClient().GetStringAsync(path));

        Assert.Single(output.Split('\n'), line => line.Contains("FormatException: no stock", StringComparison.Ordinal));

        static void Throw() => throw new FormatException("no stock");
    }
}
