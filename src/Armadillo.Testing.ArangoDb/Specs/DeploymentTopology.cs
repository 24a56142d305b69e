using Armadillo.Testing.ArangoDb.Authentication;
using Armadillo.Testing.ArangoDb.Deployments;
using Armadillo.Testing.ArangoDb.Health;

namespace Armadillo.Testing.ArangoDb.Specs;

/// <summary>Builds the topology of a deployment that was already running. Its servers are never stopped.</summary>
internal static class DeploymentTopology
{
    public static TopologySpec Build(RunningDeployment deployment, ArangoSpec spec)
    {
        var secrets = spec.CreateSecrets();
        return new TopologySpec
        {
            Name = spec.Name ?? "deployment",
            ServerDescription = spec.Arangod!.Description,
            Instances =
            [
                .. deployment.Servers.GroupBy(server => server.Role).OrderBy(group => group.Key)
                    .SelectMany(group => group.Select((server, index) => BuildInstance(spec, server, index + 1, secrets))),
            ],
        };
    }

    private static InstanceSpec BuildInstance(
        ArangoSpec spec, (ArangoRole Role, string Id, Uri Endpoint) server, int number, TopologySecrets secrets) =>
        InstanceSpec.ForExternal(spec.GetServerName(server.Role, number), server.Role.ToRoleName(), server.Endpoint) with
        {
            Access = context => ArangoTopologyBuilder.DescribeAccess(spec, server.Role, secrets, context.Directory, server.Endpoint),
            AcquireLease = spec.EntryPointRole != ArangoRole.Agent && server.Role == spec.EntryPointRole && number == 1
                ? (plan, token) => new DatabaseLease(spec.GetLogin(plan.Directory), server.Endpoint, spec.Clients, GetCurrentToken(spec))
                    .AcquireAsync(spec.HasDeploymentUser, token)
                : null,
            CreateProtocol = static () => new Wire.ArangoProtocol(),
            Readiness = ServerConditions.RespondsWithRole(spec.CreateProbes(), server.Role),

            // ArangoServer.Id reads this file, which servers started by this library write themselves.
            Prepare = (context, token) => server.Id.Length == 0
                ? Task.CompletedTask
                : File.WriteAllTextAsync(Path.Combine(context.Self.Directories.Data, "UUID"), server.Id, token),
        };

    /// <summary>The token of a user expires, usually after an hour.</summary>
    private static Func<string?> GetCurrentToken(ArangoSpec spec) => () => spec.RenewToken?.Invoke() ?? spec.DeploymentToken;
}
