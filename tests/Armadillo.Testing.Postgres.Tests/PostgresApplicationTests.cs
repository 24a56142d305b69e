using System.Net;
using System.Net.Sockets;
using System.Text.Json;

namespace Armadillo.Testing.Postgres.Tests;

[ExclusiveAccess]
public sealed class PostgresApplicationTests(PooledShop shop) : IClassFixture<PooledShop>, IDisposable
{
    private readonly string _source = Directory.CreateTempSubdirectory("armadillo-application-").FullName;
    private readonly HttpClient _http = new();

    private ApplicationSpec Blog => new("blog", "node", "server.js")
    {
        SourceDirectory = CopySource(),
        MigrationCommand = ["./migrate.sh"],
        Environment = new Dictionary<string, string> { ["CONNECTION"] = "{connectionString}", ["KEY"] = "BEGIN\nkey\nEND" },
        KeptPaths = ["uploads"],
    };

    public void Dispose()
    {
        _http.Dispose();
        Directory.Delete(_source, recursive: true);
    }

    [Fact]
    public async Task It_is_migrated_over_a_direct_connection_and_runs_over_a_pooled_one()
    {
        var blog = await shop.Server.StartApplicationAsync(Blog with
        {
            Seed = (database, token) => database.ExecuteAsync("INSERT INTO versions VALUES ('account', '')", cancellationToken: token),
        });

        var seen = await GetAsync(blog);
        Assert.Equal(blog.Database.PooledUrl, seen.GetProperty("variables").GetProperty("DATABASE_URL").GetString());
        Assert.Equal(blog.Database.Url, seen.GetProperty("variables").GetProperty("DIRECT_URL").GetString());
        Assert.Equal(blog.Database.PooledConnectionString, seen.GetProperty("variables").GetProperty("CONNECTION").GetString());
        Assert.Equal("blog", seen.GetProperty("variables").GetProperty("INSTANCE_NAME").GetString());
        var file = seen.GetProperty("file").GetString()!;
        Assert.Contains("MAIL_KEY=secret", file, StringComparison.Ordinal);
        Assert.Contains($"DATABASE_URL=\"{blog.Database.PooledUrl}\"", file, StringComparison.Ordinal);
        Assert.DoesNotContain("somewhere", file, StringComparison.Ordinal);
        Assert.Equal(blog.Database.Url, await blog.Database.ExecuteScalarAsync<string>("SELECT url FROM versions WHERE version = '1'"));
        Assert.Equal(2, await blog.Database.ExecuteScalarAsync<long>("SELECT count(*) FROM versions"));
    }

    [Theory]
    [InlineData("package.json", """{ "devDependencies": { "prisma": "^6" } }""", true)]
    [InlineData("package.json", """{ "dependencies": { "pg": "^8" } }""", false)]
    [InlineData("schema.prisma", "", true)]
    public async Task Prisma_is_told_of_PgBouncer_and_migrates_without_it(string? file, string? content, bool expected)
    {
        var spec = Blog;
        if (file is not null)
        {
            await File.WriteAllTextAsync(Path.Combine(spec.SourceDirectory!, file), content);
        }

        var blog = await shop.Server.StartApplicationAsync(spec);

        Assert.Equal(blog.Database.PooledUrl + (expected ? "?pgbouncer=true" : ""), (await GetAsync(blog)).GetProperty("variables").GetProperty("DATABASE_URL").GetString());
        Assert.Equal(blog.Database.Url, await blog.Database.ExecuteScalarAsync<string>("SELECT url FROM versions WHERE version = '1'"));
    }

    [Fact]
    public async Task It_can_be_stopped_and_restarted_on_another_port()
    {
        var blog = await shop.Server.InstallApplicationAsync(Blog with { BasePort = 20_000 });
        Assert.Equal(ApplicationState.NeverStarted, Assert.Single(await shop.Server.Instances.ListAsync()).Application);
        await blog.StartAsync();
        Assert.InRange(blog.Address.Port, 20_000, 20_500);

        // The port is open slightly before the application logs it.
        await shop.Server.Topology.WaitAsync(Condition.LogLine("^listening$"), blog.Instance!, TimeSpan.FromMinutes(1));
        await blog.StopAsync();
        Assert.Equal(ApplicationState.Stopped, blog.State);
        Assert.Equal("listening", blog.Instance!.Log.Tail(1)[0].Text);

        var port = FreePort();
        await blog.StartAsync(port);

        Assert.Equal((port, ApplicationState.Running), (blog.Address.Port, blog.State));
        Assert.Equal("1", (await GetAsync(blog)).GetProperty("version").GetString());
    }

    [Fact]
    public async Task Only_one_of_two_applications_with_the_same_port_can_run()
    {
        var port = FreePort();
        var blog = await shop.Server.StartApplicationAsync(Blog with { Port = port });
        var wiki = await shop.Server.InstallApplicationAsync(Blog with { Name = "wiki", Port = port });

        var taken = await Assert.ThrowsAsync<SpecException>(() => wiki.StartAsync());
        Assert.Contains($"Port {port} of 'wiki' is in use by 'blog'", taken.Message, StringComparison.Ordinal);
        await blog.StopAsync();
        await wiki.StartAsync();

        Assert.Equal(port, wiki.Address.Port);
    }

    [Fact]
    public async Task A_rebuild_uses_the_new_sources_and_keeps_data_uploads_and_port()
    {
        var blog = await shop.Server.StartApplicationAsync(Blog);
        var address = blog.Address;
        await _http.PostAsync(address, new StringContent("a picture"));
        await File.WriteAllTextAsync(Path.Combine(_source, "version.txt"), "2");
        var settings = Path.Combine(blog.Instance!.Plan.WorkingDirectory, ".env");
        await File.WriteAllTextAsync(settings, (await File.ReadAllTextAsync(settings)).Replace("MAIL_KEY=secret", "MAIL_KEY=changed", StringComparison.Ordinal));
        await File.AppendAllTextAsync(Path.Combine(_source, ".env"), "\nNEW=1\n");

        await blog.RebuildAsync(migrate: true);

        var seen = await GetAsync(blog);
        var file = seen.GetProperty("file").GetString()!;
        Assert.Contains("MAIL_KEY=changed", file, StringComparison.Ordinal);
        Assert.Contains("NEW=1", file, StringComparison.Ordinal);
        Assert.Single(file.Split('\n'), line => line == "END'");
        Assert.Equal(("2", "a picture", address), (seen.GetProperty("version").GetString(), seen.GetProperty("upload").GetString(), blog.Address));
        Assert.Equal(2, await blog.Database.ExecuteScalarAsync<long>("SELECT count(*) FROM versions"));
    }

    [Fact]
    public async Task A_failed_rebuild_changes_nothing()
    {
        var blog = await shop.Server.StartApplicationAsync(Blog);
        await _http.PostAsync(blog.Address, new StringContent("a picture"));
        await File.WriteAllTextAsync(Path.Combine(_source, "version.txt"), "broken");

        var failure = await Assert.ThrowsAsync<InstanceCrashedException>(() => blog.RebuildAsync(migrate: true));

        Assert.Contains("this version does not start", failure.Message, StringComparison.Ordinal);
        var seen = await GetAsync(blog);
        Assert.Equal(("1", "a picture"), (seen.GetProperty("version").GetString(), seen.GetProperty("upload").GetString()));
        Assert.Equal(1, await blog.Database.ExecuteScalarAsync<long>("SELECT count(*) FROM versions"));
    }

    [Fact]
    public async Task A_failed_migration_is_reported_with_its_output_and_leaves_nothing_behind()
    {
        var failure = await Assert.ThrowsAsync<InstanceCrashedException>(() => shop.Server.StartApplicationAsync(Blog with { MigrationCommand = ["sh", "-c", "echo no such table: users >&2; exit 2"] }));

        Assert.Contains("no such table: users", failure.Message, StringComparison.Ordinal);
        Assert.Empty(shop.Server.Instances.All);
        Assert.Equal(2, shop.Topology.Instances.Count);
    }

    [Fact]
    public async Task Its_crash_is_reported()
    {
        var blog = await shop.Server.StartApplicationAsync(Blog);

        using (var expected = shop.Topology.CrashReports.Expect(blog.Instance!))
        {
            await Assert.ThrowsAnyAsync<HttpRequestException>(() => _http.GetStringAsync(new Uri(blog.Address, "crash")));
            Assert.Equal(7, (await expected.WaitAsync()).Exit.ExitCode);
        }

        await blog.StartAsync();
        Assert.Equal(ApplicationState.Running, blog.State);
    }

    [Fact]
    public async Task Problems_of_the_spec_are_reported_together()
    {
        var refused = await Assert.ThrowsAsync<SpecException>(() => shop.Server.StartApplicationAsync(new ApplicationSpec("blog", "node") { Port = 80, BasePort = 5000, SourceDirectory = "/no/such", BuildCommands = [[]] }));

        Assert.Equal(4, refused.Problems.Count);
    }

    private string CopySource()
    {
        foreach (var file in Directory.EnumerateFiles(Path.Combine(AppContext.BaseDirectory, "application")))
        {
            File.Copy(file, Path.Combine(_source, Path.GetFileName(file)), overwrite: true);
        }

        return _source;
    }

    private async Task<JsonElement> GetAsync(PostgresApplication application) =>
        JsonElement.Parse(await _http.GetStringAsync(application.Address));

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
