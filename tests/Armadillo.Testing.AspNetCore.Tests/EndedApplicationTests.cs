using System.Net;
using Armadillo.Testing.NotesProgram;
using Armadillo.Testing.Tests;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.AspNetCore.Tests.Level1;

public sealed class EndedApplicationTests
{
    [Fact]
    public async Task The_services_of_an_ended_application_stay_available()
    {
        await using var shop = new Scripted { IsLevel1 = true }.With(builder => Task.FromResult(builder.Build()));
        await shop.StartAsync();

        Assert.NotNull(shop.Services.GetService<IConfiguration>());
    }

    [Fact]
    public async Task An_application_that_ends_on_existing_data_gets_new_servers()
    {
        await using var classes = new PooledClasses();
        await classes.EndAsync(await classes.BeginAsync<NeedsEmptyServer>());

        var second = await classes.BeginAsync<NeedsEmptyServer>();

        Assert.Equal(HttpStatusCode.NotFound, (await second.CreateClient().GetAsync("/")).StatusCode);
    }

    private sealed class NeedsEmptyServer : Scripted
    {
        private static readonly string _script = ScriptedProgram.Add(async builder =>
        {
            var app = builder.Build();
            var notes = new Notes(app.Configuration.GetConnectionString("Notes")!);
            if (await Record.ExceptionAsync(notes.ListAsync) is not null)
            {
                await notes.MigrateAsync(seedsOnce: true);
                await app.RunAsync();
            }
        });

        public NeedsEmptyServer()
        {
            IsLevel1 = true;
            Settings["Script"] = _script;
        }
    }
}
