using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using MySql.Data.MySqlClient;

namespace Armadillo.Benchmarks.Suites;

/// <summary>
/// What no library can beat: the server is running, its database is migrated, and the cleanup knows which two tables were written.
/// </summary>
public sealed class ShopHost : WebApplicationFactory<Program>
{
    private readonly string _connectionString = Environment.GetEnvironmentVariable("LIMIT_MYSQL")!;

    public Task CleanAsync() => MySqlHelper.ExecuteNonQueryAsync(_connectionString, "DELETE FROM t1; DELETE FROM t2");

    protected override void ConfigureWebHost(IWebHostBuilder builder) => builder.UseSetting("ConnectionStrings:Shop", _connectionString);
}
