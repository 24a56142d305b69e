using Armadillo.FailurePoints;

namespace Armadillo.Testing.NotesProgram;

/// <summary>Adds a configuration source of its own, and migrates before it calls Build.</summary>
internal static class Program
{
    private static async Task Main(string[] args)
    {
        if (args.Contains("--Builder=generic"))
        {
            await CreateGenericHost(args).RunAsync();
            return;
        }

        var builder = args.Contains("--Builder=slim") ? WebApplication.CreateSlimBuilder(args) : WebApplication.CreateBuilder(args);
        builder.Configuration.AddJsonFile("vault.json");
        var notes = new Notes(builder.Configuration.GetConnectionString("Notes")!);
        if (builder.Configuration.GetValue("Migrates", defaultValue: true))
        {
            await notes.MigrateAsync(builder.Configuration.GetValue<bool>("SeedsOnce"));
        }

        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(notes);
        var app = builder.Build();
        app.MapGet("/notes", (Notes store) => store.ListAsync());
        app.MapPost("/notes/{text}", async (string text, Notes store) =>
        {
            await FailPoint.HitAsync("adding");
            await store.AddAsync(text);
        });
        await app.RunAsync();
    }

    private static IHost CreateGenericHost(string[] args) => Host.CreateDefaultBuilder(args)
        .ConfigureAppConfiguration(configuration => configuration.AddJsonFile("vault.json"))
        .ConfigureServices((context, services) => services.AddSingleton(new Notes(context.Configuration.GetConnectionString("Notes")!)))
        .ConfigureWebHostDefaults(web => web.Configure(_ => { }))
        .Build();
}
