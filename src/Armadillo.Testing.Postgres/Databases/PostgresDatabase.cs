using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Recordings;
using Npgsql;

namespace Armadillo.Testing.Postgres;

/// <summary>A database and the user that connects to it.</summary>
public class PostgresDatabase : IRecordableResource
{
    private readonly Lazy<NpgsqlDataSource> _dataSource;
    private readonly Lazy<PostgresDatabase> _owner;
    private readonly int? _pooledPort;
    private readonly PoolRenewal _renewal = new();

    internal PostgresDatabase(string name, string user, string password, int port, int? pooledPort, Func<string, NpgsqlDataSource>? createDataSource = null)
    {
        Name = name;
        User = user;
        Password = password;
        Port = port;
        _pooledPort = pooledPort;
        _dataSource = new Lazy<NpgsqlDataSource>(() => (createDataSource ?? NpgsqlDataSource.Create)(ConnectionString));
        _owner = new Lazy<PostgresDatabase>(() => new PostgresDatabase(Name, OwnerName, Password, Port, pooledPort, CreateOwnerDataSource)
        {
            Address = Address,
            Server = Server,
            ApplicationTopology = ApplicationTopology,
            Replication = Replication,
            GetServerRun = GetServerRun,
        });
    }

    /// <summary>The name of the database.</summary>
    public string Name { get; }

    /// <summary>The user of the connection strings: the spec's <c>ApplicationUser</c>, or else the owner of the database.</summary>
    public string User { get; }

    /// <summary>
    /// The same database as the user that has run the migrations, to arrange and check data regardless of privileges and policies. It is
    /// this object unless the spec has an <c>ApplicationUser</c>.
    /// </summary>
    public PostgresDatabase Owner => OwnerName == User ? this : _owner.Value;

    internal string OwnerName { get => field ?? User; init; }

    internal Func<string, NpgsqlDataSource>? CreateOwnerDataSource { get; init; }

    /// <summary>The password of the user.</summary>
    public string Password { get; }

    /// <summary>The host on which the server listens: <c>127.0.0.1</c>, unless it is an existing server.</summary>
    public string Host => Address.Host;

    /// <summary>The port through which tests reach the server.</summary>
    public int Port { get; }

    /// <summary>The connection string for Npgsql, directly to the server.</summary>
    public string ConnectionString
    {
        get
        {
            var builder = Address.CreateBuilder(Port, Name, User, Password);
            builder.CommandTimeout = CommandTimeout ?? builder.CommandTimeout;
            return builder.ConnectionString;
        }
    }

    internal PostgresAddress Address { get; init; } = PostgresAddress.Loopback;

    /// <summary>Limit for each command in seconds, 0 for none. Default: that of Npgsql.</summary>
    internal int? CommandTimeout { get; init; }

    /// <summary>
    /// The connection string as a URL, for applications in other languages: <c>postgresql://user:password@127.0.0.1:port/name</c>.
    /// </summary>
    public string Url => ComposeUrl(Port);

    /// <summary>The connection string for Npgsql through PgBouncer, with the options that its transaction mode needs.</summary>
    /// <exception cref="InvalidOperationException">The server has no PgBouncer.</exception>
    public string PooledConnectionString
    {
        get
        {
            var builder = Address.CreateBuilder(PooledPort, Name, User, Password);
            builder.NoResetOnClose = true;
            builder.MaxAutoPrepare = 0;
            return builder.ConnectionString;
        }
    }

    /// <summary>The URL through PgBouncer. Migrations need <see cref="Url"/>, because they hold locks across transactions.</summary>
    /// <exception cref="InvalidOperationException">The server has no PgBouncer.</exception>
    public string PooledUrl => ComposeUrl(PooledPort);

    /// <summary>
    /// A data source that connects directly to the server, and is disposed with the database. Configure it with
    /// <c>PostgresSpec.ConfigureDataSource</c>.
    /// </summary>
    public NpgsqlDataSource DataSource => _renewal.Renew(_dataSource.Value, GetServerRun());

    /// <summary>
    /// The failure points at the requests to this database alone, also through PgBouncer. Tests that set them still run in parallel. The
    /// fixture needs <c>[ObserveConnections]</c>.
    /// </summary>
    /// <exception cref="InvalidOperationException">This is the application's database, and tests use it in parallel.</exception>
    public FailurePointSet FailurePoints
    {
        get
        {
            ApplicationTopology?.ThrowIfShared($"A failure point of database {Name}");
            return field ??= KitServerExtensions.GetFailurePoints(Server is null ? [] : [Server], Name);
        }
    }

    /// <summary>The topology whose applications use it; null for the database of a single test.</summary>
    internal Topology? ApplicationTopology { get; set; }

    /// <summary>The server that has it; null for a database that only the library uses.</summary>
    internal Instance? Server { get; init; }

    IReadOnlyList<Instance> IRecordableResource.RecordedServers => Server is null ? [] : [Server, .. Replication.Instances];

    string IRecordableResource.RecordedDatabase
    {
        get
        {
            ApplicationTopology?.ThrowIfShared($"A recording of database {Name}");
            return Name;
        }
    }

    /// <summary>This database on each replica of the server, where it is read-only. Empty without replicas.</summary>
    public IReadOnlyList<PostgresDatabase> Replicas { get; private set; } = [];

    /// <summary>
    /// The connection string for Npgsql with the server and all its replicas as hosts. Add <c>Target Session Attributes</c> to choose
    /// between them; otherwise Npgsql takes the first one that it reaches.
    /// </summary>
    /// <exception cref="InvalidOperationException">The server has no replicas.</exception>
    public string MultiHostConnectionString => Replicas.Count > 0
        ? PostgresAccess.AddHosts(ConnectionString, Replicas.Select(replica => replica.Port))
        : throw new InvalidOperationException($"{this} has no replicas. Set Replicas in the spec.");

    /// <summary>The replicas of the server.</summary>
    internal DatabaseReplicas Replication
    {
        get => field ?? DatabaseReplicas.None;
        set
        {
            field = value;
            Replicas = [.. value.Instances.Select(CreateReplica)];

            PostgresDatabase CreateReplica(Instance replica) =>
                new(Name, User, Password, replica.ClientEndpoint!.Port, pooledPort: null, value.CreateDataSource)
                {
                    GetServerRun = replica.GetLastRun,
                    Server = replica,
                    OwnerName = OwnerName,
                    CreateOwnerDataSource = value.CreateDataSource,
                };
        }
    }

    /// <summary>Identifies the current launch of the server, and of everything else that could end connections.</summary>
    internal Func<object?> GetServerRun { get; set; } = static () => null;

    /// <summary>Whether every test finds it, even after one has deleted it.</summary>
    internal bool IsInBaseline { get; set; }

    private int PooledPort => _pooledPort ?? throw new InvalidOperationException("PgBouncer is not running in front of this server. Set PgBouncer to true in the spec.");

    /// <summary>Runs a statement, or several if there are no parameters.</summary>
    /// <param name="sql">The statement, with <c>$1</c> for the first parameter.</param>
    /// <param name="parameters">The parameters. Default: none.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>The number of changed rows.</returns>
    public async Task<int> ExecuteAsync(string sql, IReadOnlyList<object?>? parameters = null, CancellationToken cancellationToken = default)
    {
        using var command = CreateCommand(sql, parameters);
        return await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Runs a query and returns the first column of its first row.</summary>
    /// <param name="sql">The query, with <c>$1</c> for the first parameter.</param>
    /// <param name="parameters">The parameters. Default: none.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>The value; the default of the type for NULL and for no row.</returns>
    public async Task<T?> ExecuteScalarAsync<T>(string sql, IReadOnlyList<object?>? parameters = null, CancellationToken cancellationToken = default)
    {
        using var command = CreateCommand(sql, parameters);
        var reader = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        await using (reader.ConfigureAwait(false))
        {
            return await reader.ReadAsync(cancellationToken).ConfigureAwait(false) && !await reader.IsDBNullAsync(0, cancellationToken).ConfigureAwait(false)
                ? await reader.GetFieldValueAsync<T>(0, cancellationToken).ConfigureAwait(false)
                : default;
        }
    }

    /// <inheritdoc cref="PostgresServer.WaitForReplicasAsync"/>
    public Task WaitForReplicasAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) => Replicas.Count > 0
        ? Replication.WaitAsync(timeout, cancellationToken)
        : throw new InvalidOperationException($"{this} has no replicas. Set Replicas in the spec.");

    /// <inheritdoc/>
    public override string ToString() => $"{Name} on {Host}:{Port}";

    /// <summary>Returns the same database behind other ports of the server and of PgBouncer.</summary>
    internal PostgresDatabase WithPorts(int port, int? pooledPort) =>
        new(Name, User, Password, port, pooledPort) { Address = Address, Server = Server, OwnerName = OwnerName };

    /// <summary>Closes the connections of this object, and those of Npgsql's pools with the same connection string.</summary>
    /// <param name="keepsDataSource">Whether another database of this name will use the data source.</param>
    internal async Task CloseConnectionsAsync(bool keepsDataSource = false)
    {
        CloseIdleConnections();
        if (_dataSource.IsValueCreated && !keepsDataSource)
        {
            await _dataSource.Value.DisposeAsync().ConfigureAwait(false);
        }

        if (_owner.IsValueCreated)
        {
            await _owner.Value.CloseConnectionsAsync(keepsDataSource).ConfigureAwait(false);
        }

        // The public way below creates the pool if there is none, and Npgsql keeps its 150 kB until the process ends.
        if (Replicas.Count == 0 && NpgsqlVersions.ClearPoolsOf([Port, _pooledPort ?? Port], Name))
        {
            return;
        }

        using var connection = new NpgsqlConnection(ConnectionString);
        NpgsqlConnection.ClearPool(connection);
        if (_pooledPort is not null)
        {
            using var pooled = new NpgsqlConnection(PooledConnectionString);
            NpgsqlConnection.ClearPool(pooled);
        }

        if (Replicas.Count > 0)
        {
            using var multiHost = new NpgsqlConnection(MultiHostConnectionString);
            NpgsqlConnection.ClearPool(multiHost);
            await Task.WhenAll(Replicas.Select(replica => replica.CloseConnectionsAsync(keepsDataSource))).ConfigureAwait(false);
        }
    }

    internal void CloseIdleConnections()
    {
        if (_dataSource.IsValueCreated)
        {
            _dataSource.Value.ClearPool();
        }

        if (_owner.IsValueCreated)
        {
            _owner.Value.CloseIdleConnections();
        }

        foreach (var replica in Replicas)
        {
            replica.CloseIdleConnections();
        }
    }

    private NpgsqlCommand CreateCommand(string sql, IReadOnlyList<object?>? parameters)
    {
        var command = DataSource.CreateCommand(sql);
        foreach (var value in parameters ?? [])
        {
            command.Parameters.Add(new NpgsqlParameter { Value = value ?? DBNull.Value });
        }

        return command;
    }

    private string ComposeUrl(int port) => Address.ComposeUrl(port, Name, User, Password);
}

/// <summary>
/// A fresh, migrated database for one test. Ask for it in the constructor of the test class. The database is dropped after the test.
/// </summary>
public sealed class TestDatabase : PostgresDatabase, IAsyncDisposable
{
    private readonly Func<TestDatabase, Task> _returnAsync;
    private int _isReturned;

    internal TestDatabase(
        int number, PostgresAccess access, int port, int? pooledPort, Func<string, NpgsqlDataSource> createDataSource,
        Func<TestDatabase, Task> returnAsync)
        : base(access.Names.GetDatabase(number), access.Names.TestUser, access.TestPassword, port, pooledPort, createDataSource)
    {
        Address = access.Address;
        OwnerName = access.Names.User;
        Number = number;
        _returnAsync = returnAsync;
    }

    internal int Number { get; }

    internal bool IsReturned => _isReturned != 0;

    /// <summary>Whether code outside of tests has disposed it, so that no later test expects it.</summary>
    internal bool IsAbandoned { get; private set; }

    /// <summary>Drops the database.</summary>
    public async ValueTask DisposeAsync()
    {
        IsAbandoned |= ResourceOwner.Current?.Test is null;
        if (Interlocked.Exchange(ref _isReturned, 1) == 0)
        {
            await _returnAsync(this).ConfigureAwait(false);
        }
    }
}
