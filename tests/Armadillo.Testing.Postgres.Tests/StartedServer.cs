using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>One server for a class whose tests need no reset.</summary>
public abstract class StartedServer(PostgresSpec spec) : IAsyncLifetime
{
    private readonly ServiceProvider _services = new ServiceCollection().AddArmadillo().AddPostgres().BuildServiceProvider();

    public PostgresServer Server { get; private set; } = null!;

    public virtual async Task InitializeAsync() => Server = await _services.GetRequiredService<IPostgresStarter>().StartAsync(spec);

    public virtual async Task DisposeAsync()
    {
        // xUnit also disposes a fixture that could not start because the server is not installed.
        if (Server is not null)
        {
            await Server.DisposeAsync();
        }

        await _services.DisposeAsync();
    }
}
