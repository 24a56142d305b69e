using System.ComponentModel.DataAnnotations;
using System.ComponentModel.DataAnnotations.Schema;
using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace Armadillo.Testing.Applications.Tests.Level1.GuardedWrites;

/// <summary>The ways in which a set-up reaches PostgreSQL with an address that it has stored.</summary>
/// <param name="address">The connection string.</param>
/// <param name="application">The client of an application in a test server that runs statements, if there is one.</param>
internal sealed class SetUpClients(string address, HttpClient? application)
{
    public const string Select = "SELECT count(*) FROM orders";

    public static string Insert(string product) => $"INSERT INTO orders VALUES ('{product}')";

    public static string Run(NpgsqlConnection connection, string sql)
    {
        using var command = new NpgsqlCommand(sql, connection);
        return $"{command.ExecuteScalar()}";
    }

    public NpgsqlConnection Open()
    {
        var connection = new NpgsqlConnection(address);
        connection.Open();
        return connection;
    }

    public OrderContext OpenContext() => new($"{address};Pooling=false");

    public string Run(string sql)
    {
        using var connection = Open();
        return Run(connection, sql);
    }

    public Task<string> RunAsync(string sql) => ShopDatabase.RunAsync(address, sql);

    public async Task RunAfterYieldAsync(string sql)
    {
        await Task.Yield();
        await RunAsync(sql);
    }

    public async Task<string> PostAsync(string sql)
    {
        using var response = await application!.PostAsync($"/?sql={Uri.EscapeDataString(sql)}", content: null);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }

    public string RunUntraced(string sql)
    {
        var server = new NpgsqlConnectionStringBuilder(address);
        var target = $"postgresql://{server.Username}@{server.Host}:{server.Port}/{server.Database}";
        using var psql = Process.Start(new ProcessStartInfo("psql", ["-XqAt", "-c", sql, target])
        {
            Environment = { ["PGPASSWORD"] = server.Password },
            RedirectStandardOutput = true,
        })!;
        var output = psql.StandardOutput.ReadToEnd();
        psql.WaitForExit();
        Assert.Equal(0, psql.ExitCode);
        return output;
    }
}

internal sealed class OrderContext(string address) : DbContext
{
    public DbSet<Order> Orders => Set<Order>();

    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => optionsBuilder.UseNpgsql(address);
}

[Table("orders")]
internal sealed class Order
{
    [Key]
    [Column("product")]
    public required string Product { get; init; }
}
