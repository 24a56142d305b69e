using Armadillo.Testing.Adapters;

namespace Armadillo.Benchmarks.Features;

/// <summary>A kit, and what its users would write without it.</summary>
internal abstract class Product(string name)
{
    public string Name => name;

    /// <summary>Names what <see cref="Client.CleanAsync"/> does.</summary>
    public abstract string Cleanup { get; }

    /// <summary>The type of the kit's isolated resource.</summary>
    public abstract Type Resource { get; }

    /// <summary>Whether that resource has the fixture's schema.</summary>
    public virtual bool ResourceHasSchema => true;

    public abstract ContainerRecipe Container { get; }

    public virtual bool Supports(ServerSource source) => true;

    /// <summary>Creates a fixture whose baseline has this many tables.</summary>
    public abstract ITopologyFixture CreateFixture(int tables, string? image, string? existingServer);

    /// <summary>Returns the connection string of a fixture or of an isolated resource.</summary>
    public abstract string GetConnectionString(object owner);

    /// <summary>Returns the <c>ExistingServer</c> that stands for the server of a fixture.</summary>
    public virtual string GetAdministrator(ITopologyFixture fixture) => GetConnectionString(fixture);

    public abstract Task<Client> ConnectAsync(string connectionString, int tables);

    protected async Task CreateSchemaAsync(string connectionString, int tables)
    {
        await using var client = await ConnectAsync(connectionString, tables);
        await client.CreateSchemaAsync();
    }
}

/// <summary>What a test does to a server. It writes to the table <c>t0</c>, which is empty at the baseline.</summary>
internal abstract class Client(int tables) : IAsyncDisposable
{
    protected IEnumerable<int> Tables => Enumerable.Range(0, tables);

    public abstract Task CreateSchemaAsync();

    public abstract Task WriteAsync(int rows);

    public abstract Task<long> CountAsync();

    /// <summary>Creates a table, and alters one where the server has indexes.</summary>
    public abstract Task ChangeSchemaAsync();

    /// <summary>Runs the usual cleanup between two tests.</summary>
    public abstract Task CleanAsync();

    public abstract ValueTask DisposeAsync();
}
