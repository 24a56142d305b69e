using Armadillo.Testing.Conformance;
using Armadillo.Testing.Tests.Baselines;
using Xunit.Abstractions;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

/// <summary>Compares the server with <c>pg_dumpall</c> after changes of every kind.</summary>
public sealed class PostgresConformanceTests(ITestOutputHelper output)
{
    [Fact]
    [Slow]
    public async Task Every_kind_of_change_is_undone()
    {
        var suite = new ResetConformance<PostgresServer>
        {
            Changes = Catalogue.Changes,
            Rounds = ResetRounds.Or(1),
            FaultShare = Matrix.Choose(usual: 1, inMatrix: 0.3),
            CrashDuringReset = true,
            Log = output.WriteLine,
        };

        var result = await suite.RunAsync<Catalogue>();

        output.WriteLine(result.ToString());
        Assert.Equal(0, result.FreshTopologies);
    }

    [Fact]
    [Needs("newest-postgres")]
    [MatrixOnly(nameof(Every_kind_of_change_is_undone))]
    [Slow]
    public async Task The_newest_server_version_is_reset()
    {
        var suite = new ResetConformance<PostgresServer> { Changes = Catalogue.Changes, Rounds = 0, Log = output.WriteLine };

        Assert.Equal(0, (await suite.RunAsync<NewestCatalogue>()).FreshTopologies);
    }

    private sealed class NewestCatalogue() : Catalogue(new PostgresSpec { Executable = Prerequisites.NewestPostgresServer });
}
