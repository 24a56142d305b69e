using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Applications.Tests.Level1;

/// <summary>For tests that each have static fields of their own, whose work reaches no other class.</summary>
public sealed class InferringShop : SharedShop
{
    internal static TestSeries<ShopDatabase> CreateSeries() =>
        Series.AtLevel1(() => new ShopDatabase(new PostgresSpec { Migrations = [SqlMigration.FromSql(ShopDatabase.Seed("tea"))] }));

    private protected override TestSeries<ShopDatabase> Create() => CreateSeries();
}
