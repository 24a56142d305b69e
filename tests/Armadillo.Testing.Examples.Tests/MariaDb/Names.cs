using Armadillo.Testing;
using Armadillo.Testing.MariaDb;
using MySqlConnector;

namespace Examples.MariaDb.Names;

#region docs/servers/mariadb.md
public sealed class Blog() : MariaDbFixture(SqlMigration.FromDirectory("migrations"))
{
    protected override MariaDbSpec Configure(MariaDbSpec spec) => spec with
    {
        Database = "blog",
        User = "author",
        Settings = new Dictionary<string, string> { ["sql_mode"] = "TRADITIONAL" },
    };
}
#endregion

public sealed class NameTests(Blog blog) : IClassFixture<Blog>
{
    [Fact]
    public async Task The_migrated_database_has_the_names_and_the_setting()
    {
        await using var connection = new MySqlConnection(blog.ConnectionString);
        await connection.OpenAsync();
        await using var command = new MySqlCommand(
            "SELECT concat_ws(' ', database(), user(), @@sql_mode, count(*)) FROM orders", connection);

        Assert.Matches(@"^blog author@\S+ \S*TRADITIONAL\S* 0$", (string?)await command.ExecuteScalarAsync());
    }
}
