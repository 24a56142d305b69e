using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Data;
using Armadillo.Testing.Postgres.Existing;
using Armadillo.Testing.Postgres.Wire;

namespace Armadillo.Testing.Postgres.Specs;

/// <content>Uses a server that others run.</content>
internal static partial class PostgresTopologyBuilder
{
    private static TopologySpec BuildExisting(PostgresSpec spec, string address)
    {
        var administrator = ExistingServerAddress.Parse(address);
        var endpoint = new UriBuilder("postgresql", administrator.Host, administrator.Port).Uri;
        var request = new LeaseRequest(
            spec.Database, spec.User, spec.Password, spec.IsSuperuser, spec.Version, spec.Locale, spec.Settings);
        var plan = new MigrationPlan(
            spec.Extensions, spec.Steps, FindDumps(spec), spec.CreateDataSource, spec.FindInstallation, spec.InheritRoles);
        return new TopologySpec
        {
            Name = spec.Name,
            ServerDescription = $"the existing PostgreSQL at {endpoint.Authority}",
            Instances =
            [
                InstanceSpec.ForExternal(spec.Name, Role, endpoint) with
                {
                    CreateProtocol = static () => new PostgresProtocol(),
                    AcquireLease = async (_, token) => spec is { PgBouncer: false, Replicas: 0 }
                        ? await PostgresLease.AcquireAsync(administrator, request, token).ConfigureAwait(false)
                        : throw new TestSkippedException($"{spec.Name} is an existing server, which gets no PgBouncer or replica."),
                },
            ],
            Seeds = [new SeedStep("migrations", (instances, token) => SeedAsync((Instance)instances[0], token))],
            StartTimeout = spec.StartTimeout,
        };

        async Task SeedAsync(Instance server, CancellationToken token)
        {
            Migration.CreateReport(spec.Steps).Publish(server);
            await ((PostgresLease)server.Plan.Lease!).MigrateAsync(plan, server, token).ConfigureAwait(false);
            await spec.RoleCheck.EnforceAsync(server, token).ConfigureAwait(false);
        }
    }
}
