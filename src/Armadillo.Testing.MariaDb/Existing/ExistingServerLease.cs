using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Accounts;
using Armadillo.Testing.MariaDb.Clients;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Ownership;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.Specs;
using Armadillo.Testing.MariaDb.Wire;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Existing;

/// <summary>
/// A database, its copies and a user on a server that others run. The lease's connection holds a lock, which tells other test processes
/// that these are in use.
/// </summary>
internal sealed class ExistingServerLease : IServerLease
{
    /// <summary>The default is a day or a year, for which somebody else's transaction could hold up a drop.</summary>
    private const string LimitWaits = "SET lock_wait_timeout = 10";

    private readonly string _name = LeaseName.Create();
    private readonly LeaseRecord _record;
    private readonly LeaseRequest _request;
    private readonly SqlSession _session;
    private readonly List<string> _notes = [];
    private readonly string _administratorOptionsPath;
    private readonly string _userOptionsPath;
    private Login _login;

    private ExistingServerLease(LeaseRequest request, SqlSession session, PlanContext plan)
    {
        (_request, _session, Database) = (request, session, request.Database ?? _name);
        _record = new LeaseRecord(_name);

        // The prefix satisfies the usual password policies.
        var password = request.Password ?? $"Aa1-{RandomNumberGenerator.GetHexString(28, lowercase: true)}";
        _login = Login.Parse(request.Administrator) with { User = request.User ?? _name, Password = password };
        _administratorOptionsPath = SecretFile.GetUserSecretPath(plan, "administrator.cnf");
        _userOptionsPath = SecretFile.GetUserSecretPath(plan, "client.cnf");
    }

    public IReadOnlyDictionary<string, string> Access => _login.ToAccess(Database);

    public IReadOnlyList<string> Notes => _notes;

    private string Database { get; set; }

    public static InstanceSpec CreateSpec(string name, LeaseRequest request) =>
        InstanceSpec.ForExternal(name, name, new Uri($"mysql://{Login.Parse(request.Administrator).Address}")) with
        {
            CreateProtocol = static () => new MariaDbProtocol(),
            AcquireLease = (plan, token) => AcquireAsync(request, plan, token),
        };

    public ServerContext GetContext(Instance server) => new(server, _session.Product)
    {
        IsSuperuser = _request.IsSuperuser,
        Lease = _name,
        GetAdministrator = () => _request.Administrator,
        AdministratorOptionsPath = _administratorOptionsPath,

        // As the administrator, a dump with a USE statement would overwrite somebody else's database.
        MigrationOptionsPath = _userOptionsPath,
        Executable = _request.Executable,
        CopyPrefix = $"{_name}_",
    };

    public async ValueTask DisposeAsync()
    {
        await using var disposesLock = _session.ConfigureAwait(false);
        var holdsLock = await _session.IsAliveAsync(CancellationToken.None).ConfigureAwait(false);
        var session = await SqlSession.OpenAsync(_request.Administrator, CancellationToken.None).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        await session.ExecuteAsync(LimitWaits, CancellationToken.None).ConfigureAwait(false);
        if (!holdsLock && !await AbandonedLeases.TryLockAsync(session, _name, CancellationToken.None).ConfigureAwait(false))
        {
            // Another run is removing the objects.
            return;
        }

        _notes.AddRange(await _record.RemoveAllAsync(session, CancellationToken.None).ConfigureAwait(false));
    }

    private static async Task<IServerLease> AcquireAsync(LeaseRequest request, PlanContext plan, CancellationToken cancellationToken)
    {
        var session = await SqlSession.OpenAsync(request.Administrator, cancellationToken).ConfigureAwait(false);
        var lease = new ExistingServerLease(request, session, plan);
        try
        {
            await session.ExecuteAsync(LimitWaits, cancellationToken).ConfigureAwait(false);
            lease._notes.AddRange(await AbandonedLeases.RemoveAsync(session, cancellationToken).ConfigureAwait(false));

            // Not cancelled halfway, so that what was created is known.
            await lease.CreateObjectsAsync(CancellationToken.None).ConfigureAwait(false);
            await lease.WriteClientOptionsAsync(cancellationToken).ConfigureAwait(false);
            return lease;
        }
        catch
        {
            // The first failure matters more, and the next run removes what remains.
            await lease.DisposeAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private void NoteTaken(string kind, string name) =>
        _notes.Add($"the {kind} '{name}' belongs to others on this server, so the tests get one with a unique name");

    private async Task WriteClientOptionsAsync(CancellationToken cancellationToken)
    {
        var product = _session.Product;
        ProgramSearch.FindClient(product, _request.Executable, product.Client);
        ProgramSearch.FindClient(product, _request.Executable, product.Dump);
        var administrator = Login.Parse(_request.Administrator).ToOptionFile(product);
        await SecretFile.WriteAsync(_administratorOptionsPath, administrator, cancellationToken).ConfigureAwait(false);
        await SecretFile.WriteAsync(_userOptionsPath, _login.ToOptionFile(product), cancellationToken).ConfigureAwait(false);
    }

    private async Task CreateObjectsAsync(CancellationToken cancellationToken)
    {
        if (!await AbandonedLeases.TryLockAsync(_session, _name, cancellationToken).ConfigureAwait(false))
        {
            throw new InvalidOperationException($"The server did not grant the lock '{_name}'.");
        }

        await _record.CreateAsync(_session, cancellationToken).ConfigureAwait(false);
        await CreateDatabaseAsync(cancellationToken).ConfigureAwait(false);
        var account = await CreateUserAsync(cancellationToken).ConfigureAwait(false);
        await account.GrantAsync(_session, Database, cancellationToken).ConfigureAwait(false);
        if (_request.IsSuperuser)
        {
            await account.AllowStoredProgramsAsync(_session, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<Account> CreateUserAsync(CancellationToken cancellationToken)
    {
        // An account for any host would also capture logins that are meant for one of the same name. The lock keeps other runs from
        // the name until it is in the table.
        var userHash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(_login.User)))[..32];
        var namesakes = $"SELECT 1 FROM mysql.user WHERE {SqlText.IsExactly("user", _login.User)} "
            + $"UNION ALL SELECT 1 FROM DUAL WHERE NOT get_lock('armadillo user {userHash}', 0)";
        if (await _session.QueryAsync(namesakes, cancellationToken).ConfigureAwait(false) is not [])
        {
            NoteTaken("user", _login.User);
            _login = _login with { User = _name };
        }

        if (_login.User == _name)
        {
            await _record.ReserveAsync(_session, LeaseRecord.User, _name, cancellationToken).ConfigureAwait(false);
        }

        var account = new Account(_login.User);
        await account.CreateAsync(_session, _login.Password, cancellationToken).ConfigureAwait(false);
        if (_login.User != _name)
        {
            await _record.MarkUserAsync(_session, _login.User, cancellationToken).ConfigureAwait(false);
        }

        await _session.ExecuteAsync($"DO release_lock('armadillo user {userHash}')", cancellationToken).ConfigureAwait(false);
        return account;
    }

    private async Task CreateDatabaseAsync(CancellationToken cancellationToken)
    {
        if (Database == _name)
        {
            await _record.ReserveAsync(_session, LeaseRecord.Database, _name, cancellationToken).ConfigureAwait(false);
        }

        try
        {
            // MariaDB before 11.6 has latin1 as its default, unless an option file says otherwise.
            var isUtf8 = await _session.QueryAsync("SELECT @@character_set_server", cancellationToken).ConfigureAwait(false)
                is [["utf8mb4"]];
            var statement = $"CREATE DATABASE {SqlText.Quote(Database)}{(isUtf8 ? "" : " CHARACTER SET utf8mb4")}";
            await _session.ExecuteAsync(statement, cancellationToken).ConfigureAwait(false);
        }
        catch (MySqlException e) when (e.ErrorCode == MySqlErrorCode.DatabaseCreateExists && Database != _name)
        {
            NoteTaken("database", Database);
            Database = _name;
            await CreateDatabaseAsync(cancellationToken).ConfigureAwait(false);
            return;
        }

        if (Database != _name)
        {
            await _record.MarkDatabaseAsync(_session, Database, cancellationToken).ConfigureAwait(false);
        }
    }
}

/// <summary>What a spec wants on an existing server. Names and the password are null where the lease chooses them.</summary>
internal sealed class LeaseRequest
{
    /// <summary>The administrator's connection string.</summary>
    public required string Administrator { get; init; }

    public required string? Database { get; init; }

    public required string? User { get; init; }

    public required string? Password { get; init; }

    public required bool IsSuperuser { get; init; }

    public required string? Executable { get; init; }
}
