using Armadillo.Testing.ArangoDb.Agency;
using Armadillo.Testing.ArangoDb.Authentication;
using Armadillo.Testing.ArangoDb.Dumps;
using Armadillo.Testing.ArangoDb.Health;
using Armadillo.Testing.ArangoDb.Programs;
using Armadillo.Testing.ArangoDb.Templates;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Specs;

/// <summary>Builds the topology of a spec: agents first, then database servers, then coordinators.</summary>
internal static class ArangoTopologyBuilder
{
    public const string AgencyGate = "agency";

    public static TopologySpec Build(
        string name, ArangoSpec spec, AgencyTiming? timing, IReadOnlyList<(ArangoRole Role, int Count)> counts, bool allowLinkFaults = false)
    {
        var arangod = spec.Arangod!;
        var secrets = spec.CreateSecrets();
        var arguments = new ArangodArguments(spec, arangod, secrets, timing, counts);
        var instances = counts.SelectMany(c => Enumerable.Range(1, c.Count).Select(n => BuildInstance(spec, arangod, arguments, secrets, c.Role, n))).ToList();
        var agentCount = counts.FirstOrDefault(c => c.Role == ArangoRole.Agent).Count;
        return spec.Adjust(new TopologySpec
        {
            Name = spec.Name ?? name,
            ServerDescription = arangod.Description,
            Instances = instances,
            Gates = agentCount == 0 ? [] : [BuildAgencyGate(spec, agentCount)],
            Readiness = counts.Any(c => c.Role == ArangoRole.Coordinator) ? ClusterHealthCondition.AllGood(spec.CreateProbes()) : null,
            StartTimeout = spec.StartTimeout,
            Prepare = secrets.PrepareAsync,
            AllowLinkFaults = allowLinkFaults,
            ListenAddress = spec.ListenAddress,
            CollectDiagnostics = agentCount == 0 ? null : (directory, runningInstances, token) => AgencyDumpFiles.WriteAsync(
                spec.Clients, runningInstances, secrets.GetToken(directory), Path.Combine(directory, "agency-at-stop"), token),
        });
    }

    /// <summary>Builds a server to add to running ones.</summary>
    public static InstanceSpec BuildAddedInstance(
        ArangoSpec spec, ArangoRole role, int number, IReadOnlyList<ArangoServer> servers, Arangod arangod)
    {
        var secrets = spec.CreateSecrets();
        var counts = servers.CountBy(server => server.Role).Select(count => (count.Key, count.Value)).ToList();
        var arguments = new ArangodArguments(spec, arangod, secrets, null, counts);
        return BuildInstance(spec, arangod, arguments, secrets, role, number) with
        {
            // In a system, gates have other names.
            DependsOn = servers.First(server => server.Role == role).Instance.Plan.Spec.DependsOn,

            // The system may have agents of other clusters.
            Arguments = context => arguments.Build(
                role, context with { Instances = [.. context.Instances.Where(instance => servers.Any(server => server.Name == instance.Name)), context.Self] }),
        };
    }

    private static InstanceSpec BuildInstance(
        ArangoSpec spec, Arangod arangod, ArangodArguments arguments, TopologySecrets secrets, ArangoRole role, int number) => new()
        {
            Name = spec.GetServerName(role, number),
            Role = role.ToRoleName(),
            Program = arangod.Program,
            Container = arangod.Image is { } image ? new ContainerSpec(image) { Mounts = [.. spec.GetUserFiles().Select(file => new ContainerMount(file, file, IsReadOnly: true))] } : null,
            Scheme = GetScheme(spec),
            CreateProtocol = static () => new Wire.ArangoProtocol(),
            AllowsClientLink = role == spec.EntryPointRole && spec is { TlsKeyFile: null, Http2: false, UnixSockets: false },
            Questions = answers => arguments.GetQuestions(role, answers),
            Arguments = context => arguments.Build(role, context),
            Environment = context => arguments.BuildEnvironment(role, context),
            WithheldVariables = [ArangoSpec.PasswordVariable, .. ArangodArguments.LocaleVariables],
            Access = context => DescribeAccess(
                spec, role, secrets, context.Directory, new UriBuilder(GetScheme(spec), context.Self.Address, context.Self.Port).Uri),
            DependsOn = role switch
            {
                ArangoRole.Coordinator when spec is ClusterSpec { StartCoordinatorsLast: true } => [Dependency.OnGate(AgencyGate), Dependency.OnRole(ArangoRole.DbServer.ToRoleName())],
                ArangoRole.Coordinator or ArangoRole.DbServer => [Dependency.OnGate(AgencyGate)],
                _ => [],
            },
            StopsAfterRole = role == ArangoRole.DbServer ? ArangoRole.Coordinator.ToRoleName() : null,
            Readiness = arangod.Image is null || role == ArangoRole.SingleServer
                ? ServerConditions.RespondsWithRole(spec.CreateProbes(), role)
                : ServerConditions.RespondsWithRole(spec.CreateProbes(), role).Then(ServerIdCopy.Made),
            Leader = role == ArangoRole.Agent ? AgencyConditions.IsLeader(spec.CreateProbes()) : null,
            IsLeaderManagedByKit = true,
            Prepare = spec.Template is { } template
                ? (context, token) => DataTemplate.CopyAsync(Path.Combine(template, spec.GetTemplateName(context.Self.Name)), context.Self.Directories.Data, token)
                : null,
            StartTimeout = spec.StartTimeout,
            Stop = new StopSpec { GracePeriod = spec.StopGracePeriod, IsSignalExitClean = false },
            ExplainExit = ArangodExitCodes.Explain,
            IsPortConflict = static (exit, _) => exit.ExitCode == ArangodExitCodes.CouldNotBindPort,
            IsRoutineLogLine = ArangodLogLines.IsRoutine,
            IsImportantLogLine = ArangodLogLines.IsImportant,
        };

    /// <summary>Only the servers for clients know users; the others accept a token.</summary>
    public static IEnumerable<KeyValuePair<string, string>> DescribeAccess(
        ArangoSpec spec, ArangoRole role, TopologySecrets secrets, string topologyDirectory, Uri endpoint) => role switch
        {
            ArangoRole.SingleServer or ArangoRole.Coordinator when spec.GetLogin(topologyDirectory) is var login =>
            [
                new("connectionString", login.GetConnectionString(endpoint)),
                new("database", login.Database),
                new("user", login.User),
                new("password", login.Password),
            ],
            _ when spec is { Authentication: true, JwtSecretFile: null, Arangod.Address: null } =>
                [new("tokenFile", secrets.GetTokenPath(topologyDirectory))],
            _ => [],
        };

    private static string GetScheme(ArangoSpec spec) => spec.TlsKeyFile is null ? "http" : "https";

    private static GateSpec BuildAgencyGate(ArangoSpec spec, int agentCount) => new()
    {
        Name = AgencyGate,
        DependsOn = [Dependency.OnRole(ArangoRole.Agent.ToRoleName())],
        Condition = AgencyConditions.OneLeader(spec.CreateProbes(), agentCount),
    };
}
