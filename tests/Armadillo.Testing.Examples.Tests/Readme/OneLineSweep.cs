using Armadillo.Testing;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Postgres;

namespace Examples.Readme.OneLineSweep;

[ObserveConnections]
public sealed class Shop() : SystemFixture(
    new PostgresSpec { Name = "db", Migrations = [SqlMigration.FromFile("vouchers.sql")] },
    new ApplicationSpec<Program>("web") { Environment = { ["ConnectionStrings__Shop"] = "{db:connectionString}" } });

public sealed class VoucherTests(Shop shop) : IClassFixture<Shop>
{
    #region README.md
    [Fact]
    public Task A_voucher_is_redeemed_once() =>
        shop.SweepRacesAsync(token => shop["web"].HttpClient.PostAsync("/vouchers/1/redeem", null, token));
    #endregion
}
