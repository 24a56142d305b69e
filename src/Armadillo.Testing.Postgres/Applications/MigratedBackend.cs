using System.Globalization;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Armadillo.Testing.Postgres.Applications;

/// <summary>The server for a .NET application with migrations.</summary>
internal sealed class MigratedBackend(IReadOnlyList<Migration> migrations) : IApplicationBackend
{
    public void AddServices(IServiceCollection services) => services.AddPostgres();

    public ITopologySpec CreateSpec(IServiceProvider services) => services.GetConfiguredSpec<PostgresSpec>() with { Migrations = migrations };

    public Task<IReadOnlyDictionary<string, string>> PrepareAsync(
        IServiceProvider services, IApplicationInfo application, Func<CancellationToken, Task> restartApplicationAsync, CancellationToken cancellationToken)
    {
        var server = services.GetRequiredService<KitServers<PostgresServer>>().Only;
        server.ServesApplication = true;
        var database = server.GetForPeers(server.Queue.MainDatabase);
        var connectionString = server.PgBouncer is null ? database.ConnectionString : database.PooledConnectionString;
        var variables = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["DATABASE_URL"] = server.PgBouncer is null ? database.Url : database.PooledUrl,
            ["DIRECT_URL"] = database.Url,
            ["PGHOST"] = database.Host,
            ["PGPORT"] = database.Port.ToString(CultureInfo.InvariantCulture),
            ["PGDATABASE"] = database.Name,
            ["PGUSER"] = database.User,
            ["PGPASSWORD"] = database.Password,
        };
        foreach (var name in application.FindConnectionStrings(IsPostgres))
        {
            variables[$"ConnectionStrings__{name}"] = connectionString;
        }

        return Task.FromResult<IReadOnlyDictionary<string, string>>(variables);
    }

    private static bool IsPostgres(string connectionString)
    {
        try
        {
            return new NpgsqlConnectionStringBuilder(connectionString).Host is not null;
        }
        catch (Exception e) when (e is ArgumentException or FormatException)
        {
            return false;
        }
    }
}
