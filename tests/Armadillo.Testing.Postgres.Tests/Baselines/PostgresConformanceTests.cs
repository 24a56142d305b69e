using Armadillo.Testing.Conformance;
using Armadillo.Testing.Tests.Baselines;
using Xunit.Abstractions;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

/// <summary>Compares the server with <c>pg_dumpall</c> after changes of every kind.</summary>
public sealed class PostgresConformanceTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Every_kind_of_change_is_undone()
    {
        var suite = new ResetConformance<PostgresServer>
        {
            Changes = Catalogue.Changes,
            Rounds = ResetRounds.Or(1),
            FaultShare = Matrix.Choose(usual: 1, inMatrix: 0.3),
            Log = output.WriteLine,
        };

        var result = await suite.RunAsync<Catalogue>();

        output.WriteLine(result.ToString());
        Assert.Equal(0, result.FreshTopologies);
    }
}
