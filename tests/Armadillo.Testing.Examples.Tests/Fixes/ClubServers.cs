using System.Net;
using System.Text.RegularExpressions;
using Armadillo.Testing;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Redis;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Npgsql;

namespace Examples.Fixes;

/// <summary>Only one section has a cache, and a sweep resets and polls every server of its fixtures.</summary>
[ObserveConnections]
public sealed class ClubCache() : SystemFixture(new RedisSpec { Name = "cache" });

/// <summary>Has the index of one fix, which no other section notices because only that fix gives an order a request id.</summary>
[ObserveConnections]
public sealed class PlainClub() : ClubServers("Repeated write");

[ObserveConnections]
public sealed class ClubWithUniqueEmails() : ClubServers("Check before an insert");

/// <summary>The database of docs/fixes.md. It runs the SQL blocks as the page has them.</summary>
/// <param name="indexSection">The section whose index it has.</param>
public abstract partial class ClubServers(string indexSection) : SystemFixture(
    new PostgresSpec { Name = "db", Migrations = [SqlMigration.FromSql(Schema + ListStatements(indexSection).Single(IsDefinition))] })
{
    private const string Schema = """
        CREATE TABLE members (
            id serial PRIMARY KEY, email text NOT NULL, points int NOT NULL DEFAULT 10, has_voucher bool NOT NULL DEFAULT true,
            is_on_duty bool NOT NULL DEFAULT true, version int NOT NULL DEFAULT 1);
        CREATE TABLE orders (id serial PRIMARY KEY, member_id int NOT NULL, request_id uuid);
        INSERT INTO members (email) VALUES ('ann@example.org'), ('bob@example.org');
        """;

    private static readonly string _page = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "fixes.md")).ReplaceLineEndings("\n");

    /// <summary>Asserts that a sweep fails with a first line, and with a link to a section that the page has.</summary>
    public static async Task AssertFindingAsync(Task sweep, string headline, string section)
    {
        var message = (await Assert.ThrowsAsync<SweepException>(() => sweep)).Message;

        Assert.True(Regex.IsMatch(message, $"\\A{headline}\n"), message);
        Assert.Contains($"See docs/fixes.md#{section.ToLowerInvariant().Replace(' ', '-')}.", message, StringComparison.Ordinal);
        Assert.Contains($"\n## {section}\n", _page, StringComparison.Ordinal);
    }

    /// <param name="retries">Whether the context has <c>EnableRetryOnFailure</c>.</param>
    public DbContextOptions<Club> GetOptions(bool retries = false)
    {
        var options = new DbContextOptionsBuilder<Club>().UseNpgsql(this["db"].Access["connectionString"]);
        if (retries)
        {
            options.UseNpgsql(npgsql => npgsql.EnableRetryOnFailure());
        }

        return options.ReplaceService<IModelCustomizer, SnakeCase>().Options;
    }

    /// <summary>Runs the SQL block of a section statement by statement.</summary>
    /// <returns>409 if its last write has changed no row.</returns>
    public async Task<HttpStatusCode> RunSqlAsync(string section, CancellationToken token, params (string Name, object Value)[] values)
    {
        await using var connection = new NpgsqlConnection(this["db"].Access["connectionString"]);
        await connection.OpenAsync(token);
        var status = HttpStatusCode.OK;
        foreach (var statement in ListStatements(section).Where(statement => !IsDefinition(statement)))
        {
            await using var command = new NpgsqlCommand(statement, connection);
            var used = values.Where(value => statement.Contains($"@{value.Name}", StringComparison.Ordinal));
            command.Parameters.AddRange(used.Select(value => new NpgsqlParameter(value.Name, value.Value)).ToArray());
            if (await command.ExecuteNonQueryAsync(token) == 0)
            {
                status = HttpStatusCode.Conflict;
            }
        }

        return status;
    }

    private static bool IsDefinition(string statement) => statement.StartsWith("CREATE", StringComparison.Ordinal);

    private static string[] ListStatements(string section)
    {
        var block = _page.Split($"\n## {section}\n")[1].Split("\n## ")[0].Split("```sql\n")[1].Split("```")[0];
        return Comment().Replace(block, "").Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
    }

    [GeneratedRegex("--.*")]
    private static partial Regex Comment();

    private sealed class SnakeCase(ModelCustomizerDependencies dependencies) : RelationalModelCustomizer(dependencies)
    {
        public override void Customize(ModelBuilder modelBuilder, DbContext context)
        {
            base.Customize(modelBuilder, context);
            foreach (var entity in modelBuilder.Model.GetEntityTypes())
            {
                entity.SetTableName(entity.GetTableName()!.ToLowerInvariant());
                foreach (var property in entity.GetProperties())
                {
                    property.SetColumnName(System.Text.Json.JsonNamingPolicy.SnakeCaseLower.ConvertName(property.Name));
                }
            }
        }
    }
}
