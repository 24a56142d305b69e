using System.Net;
using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Club.Web;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NUnit.Framework;

[assembly: AssemblyWideFixture(typeof(Scenarios.ClubDatabase))]
[assembly: Parallelizable(ParallelScope.Fixtures)]
[assembly: LevelOfParallelism(2)]

namespace Scenarios;

public sealed class ClubDatabase() : PostgresFixture(SqlMigration.FromFile("schema.sql"));

/// <summary>Each test starts its own application, and stops it before its end.</summary>
public abstract class ClubTests
{
    protected static ClubDatabase Postgres => AssemblyWideFixture.Get<ClubDatabase>();

    protected static async Task<HttpStatusCode> PostAsync(string path)
    {
        await using var root = new WebApplicationFactory<Database>();
        await using var factory = root.WithWebHostBuilder(host => host
            .UseSetting("ConnectionStrings:Club", Postgres.ConnectionString).ConfigureLogging(logging => logging.ClearProviders()));
        var database = factory.Services.GetRequiredService<Database>();
        await database.QueryAsync("INSERT INTO members (email, name) VALUES ('ann@example.org', 'Ann') ON CONFLICT DO NOTHING");
        await database.QueryAsync("INSERT INTO vouchers VALUES ('SPRING', 500) ON CONFLICT DO NOTHING");
        await database.QueryAsync("INSERT INTO orders (member_id, item) VALUES (1, 'towel')");
        using var response = await factory.CreateClient().PostAsync(path, null);
        return response.StatusCode;
    }
}

public sealed class Vouchers : ClubTests
{
    [Test]
    public async Task Redeems()
    {
        Assert.That(await PostAsync("/vouchers/SPRING/redeem?member=1"), Is.EqualTo(HttpStatusCode.NoContent));
        Assert.That(await PostAsync("/vouchers/SPRING/redeem?member=1"), Is.EqualTo(HttpStatusCode.Conflict));
    }
}

public sealed class Orders : ClubTests
{
    [Test]
    public async Task Ships() => Assert.That(await PostAsync("/orders/1/ship"), Is.EqualTo(HttpStatusCode.NoContent));

    [Test]
    public async Task Fails_by_itself() => Assert.That(await PostAsync("/orders/7/ship"), Is.EqualTo(HttpStatusCode.NoContent));
}
