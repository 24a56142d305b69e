using System.Collections;
using System.Data.Common;
using System.Reflection;

namespace Armadillo.Testing.Hosts;

/// <summary>
/// Empties the pools of database drivers in the test process, which hand out a connection even after its server has restarted. Kits do
/// that for their own servers.
/// </summary>
internal static class ConnectionPools
{
    private const BindingFlags Any = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;

    /// <summary>By the name of the assembly. The drivers for MySQL check a connection before they hand it out.</summary>
    private static readonly Dictionary<string, string> _connectionTypes = new()
    {
        ["Npgsql"] = "Npgsql.NpgsqlConnection",
        ["Microsoft.Data.SqlClient"] = "Microsoft.Data.SqlClient.SqlConnection",
        ["System.Data.SqlClient"] = "System.Data.SqlClient.SqlConnection",
        ["Oracle.ManagedDataAccess"] = "Oracle.ManagedDataAccess.Client.OracleConnection",
    };

    private static readonly Dictionary<string, string> _checkedConnectionTypes = new()
    {
        ["MySqlConnector"] = "MySqlConnector.MySqlConnection",
        ["MySql.Data"] = "MySql.Data.MySqlClient.MySqlConnection",
    };

    /// <summary>Closes the idle connections of the drivers that need no help after a restart, so that they count as no clients.</summary>
    public static void ClearCheckedPools()
    {
        foreach (var assembly in AppDomain.CurrentDomain.GetAssemblies())
        {
            if (_checkedConnectionTypes.TryGetValue(assembly.GetName().Name ?? "", out var type))
            {
                assembly.GetType(type)?.GetMethod("ClearAllPools", Type.EmptyTypes)?.Invoke(null, null);
            }
        }
    }

    /// <summary>Closes the idle connections to a server, and where a driver cannot tell them apart, those to others as well.</summary>
    /// <param name="ports">The ports at which clients reach the server.</param>
    public static void Clear(IReadOnlyCollection<int> ports)
    {
        foreach (var assembly in AppDomain.CurrentDomain.GetAssemblies())
        {
            if (_connectionTypes.TryGetValue(assembly.GetName().Name ?? "", out var type))
            {
                assembly.GetType(type)?.GetMethod("ClearAllPools", Type.EmptyTypes)?.Invoke(null, null);
                foreach (var source in FindDataSources(assembly).Where(source => ports.Contains(ReadPort(source))))
                {
                    source.GetType().GetMethod("Clear", Any, Type.EmptyTypes)?.Invoke(source, null);
                }
            }
        }
    }

    /// <summary>Npgsql's data sources have pools of their own, and are listed only for its metrics.</summary>
    private static List<DbDataSource> FindDataSources(Assembly driver)
    {
        var type = driver.GetType("Npgsql.MetricsReporter");
        if (type?.GetField("Reporters", Any)?.GetValue(null) is not IList reporters || type.GetField("_dataSource", Any) is not { } source)
        {
            return [];
        }

        lock (reporters)
        {
            return [.. reporters.Cast<object>().Select(source.GetValue).OfType<DbDataSource>()];
        }
    }

    private static int ReadPort(DbDataSource source)
    {
        const int DefaultPort = 5432;
        var settings = new DbConnectionStringBuilder { ConnectionString = source.ConnectionString };
        var text = settings.TryGetValue("Port", out var value) ? $"{value}" : "";
        if (settings.TryGetValue("Host", out var host) && $"{host}".Split(':') is [_, var portOfHost])
        {
            text = portOfHost;
        }

        return int.TryParse(text, out var port) ? port : DefaultPort;
    }
}
