using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Postgres.Programs;
using Armadillo.Testing.Postgres.Replication;

namespace Armadillo.Testing.Postgres.Specs;

/// <content>Adds streaming replicas.</content>
internal static partial class PostgresTopologyBuilder
{
    private const string ReplicaRole = "postgres-replica";
    private const string MigratedGate = "migrated";
    private const string SynchronousStandbys = "synchronous_standby_names";

    /// <summary>What a replica logs while its primary is out of reach.</summary>
    private static readonly string[] _harmlessReplicaLogTexts =
    [
        "could not connect to the primary server", "could not receive data from WAL stream", "terminating walreceiver",
        "could not send end-of-streaming message", "could not send data to WAL stream", "could not start WAL streaming",
    ];

    private static readonly Condition _isPrimary = Condition.When("it is a primary", static async (context, token) =>
    {
        var server = (Instance)context.Target;
        var client = new SuperuserClient(server, PostgresAccess.FromInstance(server));
        await using var closesClient = client.ConfigureAwait(false);
        var status = await ReplicaStatus.ReadAsync(client, token).ConfigureAwait(false);
        return (status.IsPromoted, status.IsPromoted ? "it accepts writes" : "it is a replica");
    });

    /// <summary>Moves the migrations before the start of the replicas, which are copies of their result.</summary>
    private static TopologySpec AddReplicas(TopologySpec topology, PostgresSpec spec, PostgresInstallation? installation, SystemUser? user)
    {
        var names = ReplicaNames.List(spec.Name, spec.Replicas);
        var primary = topology.Instances[0] with { Leader = _isPrimary, LeaderGroup = $"{Role}:{spec.Name}", IsLeaderManagedByKit = true };
        var migrations = topology.Seeds.Select(seed => seed with
        {
            RunAsync = (instances, token) => seed.RunAsync([Find(instances, spec.Name)], token),
        });
        var copies = new SeedStep("copies for the replicas", (instances, token) => PrepareReplicasAsync(
            spec, installation, Find(instances, spec.Name), [.. names.Select(name => Find(instances, name))], token));
        return topology with
        {
            Instances =
            [
                primary with { Access = plan => [.. primary.Access(plan), DescribeAllHosts(spec, plan, names)] },
                .. topology.Instances.Skip(1),
                .. names.Select((name, index) => BuildReplica(primary, name, index, spec, installation, user)),
            ],
            Gates =
            [
                new GateSpec
                {
                    Name = MigratedGate,
                    DependsOn = [Dependency.OnInstance(spec.Name)],
                    Condition = Condition.When($"{spec.Name} is ready", static (_, _) => ValueTask.FromResult((true, "it is"))),
                    Seeds = [.. migrations, copies],
                },
            ],
            Seeds = [],
            Readiness = Condition.When("the replicas are streaming", (context, token) => CheckStreamingAsync(spec, context, token)),
        };
    }

    private static Instance Find(IReadOnlyList<IInstanceInfo> instances, string name) =>
        (Instance)instances.Single(instance => instance.Name == name);

    private static InstanceSpec BuildReplica(
        InstanceSpec primary, string name, int index, PostgresSpec spec, PostgresInstallation? installation, SystemUser? user)
    {
        // After a promotion and a restart, it is ready for all connections.
        var readiness = WhenReady(spec, "database system is ready to accept (read-only )?connections");
        return primary with
        {
            Name = name,
            Role = ReplicaRole,
            Program = installation is null ? "sh" : primary.Program,
            Container = primary.Container is { } container ? container with { User = ContainerUser.Find(user) } : null,
            Arguments = plan =>
            [
                .. installation is null
                    ? ["-c", BaseBackup.ContainerScript, name, GetPrimaryConnectionString(plan)]
                    : Array.Empty<string>(),
                .. primary.Arguments(plan),

                // The copy has the value of the primary, with which commits after a promotion would wait forever.
                "-c", $"{SynchronousStandbys}=",
            ],
            Environment = plan => installation is null ? [new("PGDATA", plan.Self.Directories.Data)] : GetProcessEnvironment(),
            DependsOn = [Dependency.OnGate(MigratedGate)],
            Prepare = async (plan, token) =>
            {
                await SystemUser.GrantAccessAsync(user, plan, token).ConfigureAwait(false);
                var directories = GetPrimary(plan).Directories;
                var password = await File.ReadAllTextAsync(PostgresAccess.GetPasswordFile(directories), token).ConfigureAwait(false);
                var settings = new Dictionary<string, string>(StringComparer.Ordinal)
                {
                    ["primary_conninfo"] = $"{GetPrimaryConnectionString(plan)} application_name='{name}'",
                    ["primary_slot_name"] = ReplicaNames.GetSlot(index),
                };
                await WriteFilesAsync(spec, plan, ComposeConfiguration(spec, plan, directories.Data, settings), password, token)
                    .ConfigureAwait(false);
                await SecretFile.WriteAsync(BaseBackup.GetPasswordFile(plan.Self.Directories), $"*:*:*:*:{password}\n", token)
                    .ConfigureAwait(false);
            },
            Readiness = readiness,
            IsImportantLogLine = line => primary.IsImportantLogLine(line)
                && !_harmlessReplicaLogTexts.Any(text => line.Contains(text, StringComparison.Ordinal)),
            HarmlessLogTexts = [.. primary.HarmlessLogTexts, .. _harmlessReplicaLogTexts],
        };

        InstanceAllocation GetPrimary(PlanContext plan) => plan.Instances.Single(instance => instance.Name == spec.Name);

        string GetPrimaryConnectionString(PlanContext plan) =>
            BaseBackup.GetConnectionString(plan.Self, GetPrimary(plan).PeerPort, spec.Names.Superuser);
    }

    /// <summary>The core asks once for each kind of port, and only those of the primary show which kind it means.</summary>
    private static KeyValuePair<string, string> DescribeAllHosts(PostgresSpec spec, PlanContext plan, IReadOnlyList<string> replicas)
    {
        var primary = plan.Instances.Single(instance => instance.Name == plan.Self.Name);
        var ports = plan.Instances.Where(instance => replicas.Contains(instance.Name)).Select(replica =>
            plan.Self.Port == primary.Port ? replica.Port : plan.Self.Port == primary.PeerPort ? replica.PeerPort : replica.ClientPort);
        var connectionString = GetAccess(spec, plan.Self).Describe(plan.Self.Port, isPooled: false)["connectionString"];
        return new("multiHostConnectionString", PostgresAccess.AddHosts(connectionString, ports));
    }

    private static async Task PrepareReplicasAsync(
        PostgresSpec spec, PostgresInstallation? installation, Instance primary, List<Instance> replicas, CancellationToken token)
    {
        // The slots are not in the cached data, which servers without replicas share.
        List<string> statements =
            [.. replicas.Select((_, index) => $"SELECT pg_create_physical_replication_slot('{ReplicaNames.GetSlot(index)}', true)")];
        if (spec.Settings.TryGetValue(SynchronousStandbys, out var standbys))
        {
            // Not earlier, because the migrations would wait for replicas that do not exist yet.
            statements.Add($"ALTER SYSTEM SET {SynchronousStandbys} = '{standbys.Replace("'", "''", StringComparison.Ordinal)}'");
            statements.Add("SELECT pg_reload_conf()");
        }

        await PostgresAccess.FromInstance(primary).AdministerAsync(token, [.. statements]).ConfigureAwait(false);
        await Task.WhenAll(replicas.Select(replica => BaseBackup.ReplaceAsync(installation, primary, replica, token)))
            .ConfigureAwait(false);
    }

    private static async ValueTask<(bool IsMet, string Detail)> CheckStreamingAsync(
        PostgresSpec spec, ConditionContext context, CancellationToken cancellationToken)
    {
        var primary = Find(context.Instances, spec.Name);
        var client = new SuperuserClient(primary, PostgresAccess.FromInstance(primary));
        await using var closesClient = client.ConfigureAwait(false);
        var counts = await client.QueryAsync(
            "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'", row => row.GetInt64(0), cancellationToken)
            .ConfigureAwait(false);
        return (counts[0] >= spec.Replicas, string.Create(CultureInfo.InvariantCulture, $"{counts[0]} of {spec.Replicas} are"));
    }
}
