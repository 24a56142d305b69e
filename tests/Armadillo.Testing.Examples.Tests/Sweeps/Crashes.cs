using System.Net.Http.Json;
using Armadillo.Testing;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Postgres;

namespace Examples.Sweeps;

#region docs/sweeps/sweeps.md
[ObserveConnections]
public sealed class Shop() : SystemFixture(
    new PostgresSpec { Name = "db" },
    new ApplicationSpec<Program>("web") { Environment = { ["ConnectionStrings__Shop"] = "{db:connectionString}" } });
#endregion

public sealed class CrashTests(Shop shop) : IClassFixture<Shop>
{
    [Fact]
    public async Task The_page_shows_the_points()
    {
        #region docs/sweeps/sweeps.md
        var points = await shop.SweepAsync(
            shop["web"],
            token => shop["web"].HttpClient.PostAsJsonAsync("/orders", new { Product = "tea", Quantity = 3 }, token));
        #endregion

        Manual.AssertShows("sweeps/sweeps.md", "The action happens", points.ToString()!);
    }
}
