using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing.AspNetCore.Tests;

/// <summary>An application whose <c>Main</c> a test writes.</summary>
public sealed class ScriptedProgram
{
    private static readonly ConcurrentDictionary<string, Func<WebApplicationBuilder, Task>> _scripts = [];

    /// <summary>Replaces <see cref="CreateHostBuilder"/> for the applications that the calling test starts.</summary>
    public static AsyncLocal<Func<string[], IHostBuilder>?> HostBuilderScript { get; } = new();

    public static Task Main(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        builder.Logging.ClearProviders();
        return builder.Configuration["Script"] is { } name ? _scripts[name](builder) : builder.Build().RunAsync();
    }

    /// <summary>Reads a connection string while it adds its sources, as an application with settings in its database does.</summary>
    public static IHostBuilder CreateHostBuilder(string[] args) =>
        (HostBuilderScript.Value?.Invoke(args) ?? Host.CreateDefaultBuilder(args).ConfigureAppConfiguration(ReadEarly))
            .ConfigureWebHostDefaults(web => web.Configure(_ => { }));

    public static void ReadEarly(IConfigurationBuilder sources) =>
        sources.AddInMemoryCollection([new("Early", sources.Build().GetConnectionString("Notes"))]);

    /// <returns>The value for the setting <c>Script</c>.</returns>
    public static string Add(Func<WebApplicationBuilder, Task> mainAsync)
    {
        var name = $"{Guid.NewGuid()}";
        _scripts[name] = mainAsync;
        return name;
    }

    /// <summary>Returns a <c>Main</c> that runs some work for each request to <c>/</c>.</summary>
    public static Func<WebApplicationBuilder, Task> Serve(Func<IConfiguration, Task> workAsync) => builder =>
    {
        var app = builder.Build();
        app.MapGet("/", () => workAsync(app.Configuration));
        return app.RunAsync();
    };
}

/// <summary>Runs <see cref="ScriptedProgram"/>.</summary>
public class Scripted : WebFixture<ScriptedProgram>
{
    public Scripted()
        : this(Notebook.Database)
    {
    }

    internal Scripted(params ITopologySpec[] servers)
        : base(servers)
    {
    }

    public bool UsesHostBuilder { get; init; }

    public Scripted With(Func<WebApplicationBuilder, Task> mainAsync)
    {
        Settings["Script"] = ScriptedProgram.Add(mainAsync);
        return this;
    }

    public WebApplicationFactory<ScriptedProgram> Copy(Func<WebApplicationBuilder, Task> mainAsync) =>
        WithWebHostBuilder(builder => builder.UseSetting("Script", ScriptedProgram.Add(mainAsync)));

    protected override IHostBuilder? CreateHostBuilder() => UsesHostBuilder ? base.CreateHostBuilder() : null;

    protected override void ConfigureWebHost(IWebHostBuilder builder) =>
        builder.UseContentRoot(AppContext.BaseDirectory).UseSetting("hostBuilder:reloadConfigOnChange", "false");

    protected override void ConfigureFixtureServices(IServiceCollection services) =>
        services.Configure<TestOptions>(options => options.FailureBundles = false);
}
