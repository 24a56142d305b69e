using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Commands;
using Microsoft.Extensions.DependencyInjection;

[assembly: UpPostgres]

namespace Armadillo.Testing.Postgres.Commands;

/// <summary>Lets <c>armadillo up postgres</c> start a server, with PgBouncer where it is installed.</summary>
internal sealed class UpPostgresAttribute() : UpCommandAttribute<PostgresSpec>("postgres")
{
    public override IReadOnlyList<ServerCommandGroup> CommandGroups => [DatabaseCommands.All, ApplicationCommands.All];

    protected override IReadOnlyList<UpOption<PostgresSpec>> Options =>
    [
        .. base.Options,
        CreatePortOption("--pooler-port", "Port of PgBouncer. Default: any free one", server: 1, static spec => spec with { PgBouncer = true }),
        new("--migrations", "An SQL file, or a directory of them, for every database of PostgreSQL")
        {
            ChangeSpec = static (spec, path) => spec with
            {
                Migrations = Directory.Exists(path)
                    ? SqlMigration.FromDirectory(Path.GetFullPath(path))
                    : [SqlMigration.FromFile(Path.GetFullPath(path))],
            },
        },
    ];

    protected override void ConfigureServices(IServiceCollection services) => services.AddSingleton<ManagedApplications>();

    protected override PostgresSpec Configure(PostgresSpec spec) =>
        spec with { PgBouncer = spec.PgBouncer || (spec.ExistingServer is null && File.Exists("/usr/sbin/pgbouncer")) };
}
