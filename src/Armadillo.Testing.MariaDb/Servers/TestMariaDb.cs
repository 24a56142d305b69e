namespace Armadillo.Testing.MariaDb;

/// <summary>A migrated database that belongs to one test. Tests that ask for one run in parallel on the same server.</summary>
/// <param name="Name">The name of the database.</param>
/// <param name="ConnectionString">The connection string for MySqlConnector and MySql.Data.</param>
public sealed record TestMariaDb(string Name, string ConnectionString) : IAsyncDisposable
{
    private Func<Task>? _dropAsync;

    internal TestMariaDb(string name, string connectionString, Func<Task> dropAsync)
        : this(name, connectionString) => _dropAsync = dropAsync;

    /// <summary>
    /// Closes the connections to the database and drops it. The library calls this for a database that it injected into a test class.
    /// </summary>
    public ValueTask DisposeAsync() => new(Interlocked.Exchange(ref _dropAsync, null)?.Invoke() ?? Task.CompletedTask);

    /// <summary>Returns whether both have the same name and connection string.</summary>
    public bool Equals(TestMariaDb? other) => other is not null && (Name, ConnectionString) == (other.Name, other.ConnectionString);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, ConnectionString);

    /// <summary>Returns the name. The connection string would show the password.</summary>
    public override string ToString() => Name;
}
