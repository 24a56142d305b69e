using System.Data.Common;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Armadillo.Testing.ArangoDb.Isolation;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Authentication;

/// <summary>The database, the user and the connection string with which an application logs in.</summary>
public sealed class LoginTests
{
    /// <summary>Breaks every connection string into which it is pasted.</summary>
    private const string OddPassword = "a;Server=b \"c' ü";

    [Fact]
    public async Task The_user_of_the_spec_reaches_its_database_and_no_other()
    {
        await using var lab = new Lab();
        await using var single = await lab.Starter.StartAsync(
            Lab.SingleServer with { Database = "shop", User = "clerk", Password = OddPassword });

        var settings = Parse(single.Server.ConnectionString);

        Assert.Equal(["shop", "clerk", OddPassword], [settings["Database"], settings["User"], settings["Password"]]);
        Assert.Equal(HttpStatusCode.OK, await ListCollectionsAsync(settings));
        settings["Database"] = "_system";
        Assert.Equal(HttpStatusCode.Unauthorized, await ListCollectionsAsync(settings));
        await single.Server.Database.CreateCollectionAsync("orders");
        Assert.Empty(await single.Server.QueryAsync("FOR o IN orders RETURN o", database: "shop"));
    }

    [Fact]
    public async Task Root_has_a_password_before_the_seed_step()
    {
        await using var lab = new Lab();
        await using var topology = await lab.TopologyStarter.StartAsync(Lab.SingleServer.ToTopologySpec() with { Seeds = [] });
        await using var single = new ArangoSingleServer(topology, TimeProvider.System);

        var error = await Assert.ThrowsAsync<ArangoRequestException>(() => single.Server.LogInAsync("root", ""));

        Assert.Equal(401, error.Response?.Status);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_spec_or_the_variable_of_the_image_sets_the_password_of_root(bool usesVariable)
    {
        var spec = usesVariable
            ? Lab.SingleServer with { Environment = new Dictionary<string, string> { ["ARANGO_ROOT_PASSWORD"] = OddPassword } }
            : Lab.SingleServer with { Password = OddPassword };
        await using var lab = new Lab();
        await using var single = await lab.Starter.StartAsync(spec);

        var settings = Parse(single.Server.ConnectionString);

        Assert.Equal(("root", OddPassword), (single.Server.User, single.Server.Password));
        Assert.Equal(HttpStatusCode.OK, await ListCollectionsAsync(settings));
        settings["Password"] = "";
        Assert.Equal(HttpStatusCode.Unauthorized, await ListCollectionsAsync(settings));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("clerk")]
    public async Task By_default_no_user_has_an_empty_password(string? user)
    {
        await using var lab = new Lab();
        await using var single = await lab.Starter.StartAsync(Lab.SingleServer with { User = user });

        var settings = Parse(single.Server.ConnectionString);

        Assert.Equal(HttpStatusCode.OK, await ListCollectionsAsync(settings));
        settings["Password"] = "";
        Assert.Equal(HttpStatusCode.Unauthorized, await ListCollectionsAsync(settings));
        settings["User"] = "root";
        Assert.Equal(HttpStatusCode.Unauthorized, await ListCollectionsAsync(settings));
    }

    [Fact]
    public async Task The_variables_of_the_image_turn_authentication_off_or_fail_the_start()
    {
        var variables = new Dictionary<string, string> { ["ARANGO_NO_AUTH"] = "1" };
        var withFile = Lab.SingleServer with { Environment = new Dictionary<string, string> { ["ARANGO_ROOT_PASSWORD_FILE"] = "secret" } };
        await using var lab = new Lab();
        await using var single = await lab.Starter.StartAsync(Lab.SingleServer with { Environment = variables });

        var settings = Parse(single.Server.ConnectionString);

        Assert.False(settings.ContainsKey("User"));
        Assert.Equal(HttpStatusCode.OK, await ListCollectionsAsync(settings));
        Assert.Matches("ARANGO_ROOT_PASSWORD_FILE.*set Password", Assert.Throws<SpecException>(withFile.ToTopologySpec).Message);
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Process)]
    public async Task Connection_strings_and_placeholders_lead_through_the_link()
    {
        await using var shop = new LinkedShop();
        var single = shop.GetServer<ArangoSingleServer>();
        var fresh = await TestDatabaseFactory.CreateAsync(single, CancellationToken.None);
        var lines = await File.ReadAllLinesAsync(Path.Combine(shop["app"].Directories.Data, "seen"));

        Assert.Equal(["shop", "clerk", "secret"], lines[1..]);
        foreach (var settings in ((string[])[single.Server.ConnectionString, fresh.ConnectionString, lines[0]]).Select(Parse))
        {
            Assert.NotEqual(single.Server.Endpoint.Port, new Uri($"{settings["Server"]}").Port);
            Assert.Equal(HttpStatusCode.OK, await ListCollectionsAsync(settings));
        }
    }

    private static DbConnectionStringBuilder Parse(string connectionString) => new() { ConnectionString = connectionString };

    /// <summary>Joins the address and the path as Core.Arango does.</summary>
    private static async Task<HttpStatusCode> ListCollectionsAsync(DbConnectionStringBuilder settings)
    {
        using var client = new HttpClient();
        if (settings.TryGetValue("User", out var user))
        {
            var credentials = Encoding.UTF8.GetBytes($"{user}:{(settings.TryGetValue("Password", out var password) ? password : "")}");
            client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(credentials));
        }

        using var response = await client.GetAsync(new Uri($"{settings["Server"]}/_db/{settings["Database"]}/_api/collection"));
        return response.StatusCode;
    }

    [AllowLinkFaults]
    private sealed class LinkedShop() : SystemFixture(
        Lab.SingleServer with { Name = "db", Database = "shop", User = "clerk", Password = "secret" },
        new ServerSpec(
            "/bin/sh",
            "-c",
            "printf '%s\\n' \"$@\" > \"$0/seen\"; echo up; exec sleep 1000",
            "{data}", "{db:connectionString}", "{db:database}", "{db:user}", "{db:password}")
        {
            Name = "app",
            Readiness = Condition.LogLine("^up$"),
            ResetDataDirectory = false,
        });
}
