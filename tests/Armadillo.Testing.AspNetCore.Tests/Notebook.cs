using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.NotesProgram;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.AspNetCore.Tests;

/// <summary>None of its overrides calls the base.</summary>
public class Notebook : WebFixture<Notes>
{
    public Notebook()
        : this(Database)
    {
    }

    internal Notebook(params ITopologySpec[] servers)
        : base(servers)
    {
    }

    public static SingleServerSpec Database { get; } = new() { Name = "Notes", Arangod = Arangod.Emulator(), Authentication = false };

    public Action<Notebook, IWebHostBuilder>? Configure { get; init; }

    public Func<Notebook, Task> SeedAsync { get; init; } = notebook => notebook.CreateClient().PostAsync("/notes/seed", null);

    public Instance? Instance { get; private set; }

    public int HostCount { get; private set; }

    public void Keep(string name) => KeepConnectionString(name);

    public Task<string> ListAsync() => CreateClient().GetStringAsync("/notes");

    protected override void ConfigureWebHost(IWebHostBuilder builder)
    {
        Instance = Topology.Instances[0];
        Configure?.Invoke(this, builder);
    }

    protected override IHost CreateHost(IHostBuilder builder)
    {
        HostCount++;
        return builder.Start();
    }

    protected override Task OnStartedAsync(CancellationToken cancellationToken) => SeedAsync(this);
}
