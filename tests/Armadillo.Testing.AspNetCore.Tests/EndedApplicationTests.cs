using System.Net;
using Armadillo.Testing.NotesProgram;
using Armadillo.Testing.Tests;
using Microsoft.Extensions.Configuration;

namespace Armadillo.Testing.AspNetCore.Tests;

public sealed class EndedApplicationTests
{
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

        public NeedsEmptyServer() => Settings["Script"] = _script;
    }
}
