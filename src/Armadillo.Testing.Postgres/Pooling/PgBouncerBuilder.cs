using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Programs;
using Armadillo.Testing.Postgres.Wire;

namespace Armadillo.Testing.Postgres.Pooling;

/// <summary>Builds the instance of PgBouncer in front of the server. It serves all databases and users, including new ones.</summary>
internal static class PgBouncerBuilder
{
    /// <summary>Name of a server whose spec gives it none.</summary>
    public const string DefaultServerName = "postgres";

    private const string Role = "pgbouncer";

    /// <summary>The name of the instance in front of a server.</summary>
    public static string GetName(string serverName) => serverName == DefaultServerName ? Role : $"{serverName}-{Role}";

    public static InstanceSpec Build(
        SystemUser? systemUser,
        string serverName,
        Func<InstanceAllocation, PostgresAccess> getAccess,
        string? image,
        IReadOnlyDictionary<string, string> poolerSettings,
        TimeSpan startTimeout)
    {
        var (program, leadingArguments) = image is null ? SystemUser.WrapServer(systemUser, InstalledProgram.Find(Role, Role)) : ("pgbouncer", []);
        return new InstanceSpec
        {
            Name = GetName(serverName),
            Role = Role,
            PoolerOf = serverName,
            Program = program,
            Scheme = "postgresql",
            CreateProtocol = static () => new PostgresProtocol(),
            Container = image is null ? null : new ContainerSpec(image) { User = ContainerUser.Find(systemUser) },
            Arguments = plan => [.. leadingArguments, GetPath(plan, "pgbouncer.ini")],
            WithheldVariables = ShellVariables.Names,
            Access = plan => getAccess(plan.Instances.Single(instance => instance.Name == serverName))
                .Describe(plan.Self.Port, isPooled: true),
            DependsOn = [Dependency.OnInstance(serverName)],
            Prepare = async (plan, token) =>
            {
                var server = plan.Instances.Single(instance => instance.Name == serverName);
                var access = getAccess(server);
                var (superuser, addresses) = (access.Names.Superuser, PostgresAccess.GetClientAddresses(plan));
                var configuration = ComposeConfiguration(plan, server, superuser, poolerSettings);
                await File.WriteAllTextAsync(GetPath(plan, "pgbouncer.ini"), configuration, token).ConfigureAwait(false);
                await File.WriteAllTextAsync(
                    GetPath(plan, "pgbouncer-hba.conf"),
                    $"host pgbouncer {superuser} {addresses} password\nhost all all {addresses} scram-sha-256\n",
                    token).ConfigureAwait(false);
                await SecretFile.WriteAsync(GetPath(plan, "users"), $"\"{superuser}\" \"{access.SuperuserPassword}\"\n", token)
                    .ConfigureAwait(false);
                await SystemUser.GrantAccessAsync(systemUser, plan, token).ConfigureAwait(false);
            },
            Readiness = Condition.LogLine("process up").Then(Condition.Tcp()),
            Health = new HealthSpec { Condition = Condition.When("PgBouncer answers", DescribePoolsAsync), Interval = TimeSpan.FromSeconds(1) },
            StartTimeout = startTimeout,
            IsRoutineLogLine = static line => line.Contains("] LOG ", StringComparison.Ordinal),
            IsImportantLogLine = line => line.Contains(" ERROR ", StringComparison.Ordinal) || line.Contains(" FATAL ", StringComparison.Ordinal),

            // The meaning of its signals changed in version 1.23, and none stops it at once with exit code 0 in all versions.
            Stop = new StopSpec
            {
                Request = (instance, token) => PgBouncerConsole.FromInstance((Instance)instance).ShutDownAsync(token),
                CleanExitCodes = [0, 1],
                IsSignalExitClean = false,
            },
        };
    }

    /// <summary>Helps to explain failed waits: often a pool has no connection left.</summary>
    private static async ValueTask<(bool IsMet, string Detail)> DescribePoolsAsync(ConditionContext context, CancellationToken cancellationToken)
    {
        var pools = await PgBouncerConsole.FromInstance((Instance)context.Target).ExecuteAsync("SHOW POOLS", cancellationToken).ConfigureAwait(false);
        var descriptions = pools.Where(pool => pool["user"] != "pgbouncer" && (pool["cl_active"] != "0" || pool["cl_waiting"] != "0"))
            .Select(pool => $"{pool["database"]} has {pool["cl_active"]} clients and {pool["sv_active"]} busy connections{(pool["cl_waiting"] == "0" ? "" : $", {pool["cl_waiting"]} clients waiting for {pool["maxwait"]} s")}");
        return (true, string.Join("; ", descriptions.DefaultIfEmpty("no clients")));
    }

    private static string GetPath(PlanContext plan, string file) => Path.Combine(plan.Self.Directories.Root, file);

    private static string ComposeConfiguration(
        PlanContext plan, InstanceAllocation server, string superuser, IReadOnlyDictionary<string, string> changedSettings)
    {
        var settings = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["listen_addr"] = plan.Self.ListenAddress == "127.0.0.1" ? "127.0.0.1" : "*",
            ["listen_port"] = plan.Self.Port.ToString(CultureInfo.InvariantCulture),
            ["unix_socket_dir"] = "",
            ["auth_type"] = "hba",
            ["auth_hba_file"] = plan.Self.GetServerPath(GetPath(plan, "pgbouncer-hba.conf")),
            ["auth_file"] = plan.Self.GetServerPath(GetPath(plan, "users")),
            ["auth_user"] = superuser,
            ["auth_query"] = "SELECT usename, passwd FROM pg_shadow WHERE usename=$1",
            ["admin_users"] = superuser,
            ["pool_mode"] = "transaction",
            ["max_client_conn"] = "1000",
            ["server_login_retry"] = "0.05",
            ["query_wait_timeout"] = "5",
        };
        foreach (var (name, value) in changedSettings)
        {
            settings[name] = value;
        }

        return string.Create(CultureInfo.InvariantCulture, $"[databases]\n* = host=127.0.0.1 port={server.PeerPort}\n[pgbouncer]\n")
            + string.Concat(settings.Select(setting => $"{setting.Key} = {setting.Value}\n"));
    }
}
