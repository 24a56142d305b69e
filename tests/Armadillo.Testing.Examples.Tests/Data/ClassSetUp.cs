using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Npgsql;

namespace Examples.Data;

#region docs/data/sharing.md
public sealed class Club() : PostgresFixture(SqlMigration.FromSql("CREATE TABLE members (name text)"))
{
    public object? Execute(string sql)
    {
        using var connection = new NpgsqlConnection(ConnectionString);
        connection.Open();
        using var command = new NpgsqlCommand(sql, connection);
        return command.ExecuteScalar();
    }
}

[CollectionDefinition("club")]
public sealed class SharedClub : ICollectionFixture<Club>;

public sealed class WithAda
{
    public WithAda(Club club) => club.Execute("INSERT INTO members VALUES ('Ada')");
}

[Collection("club")]
public sealed class MemberTests(Club club) : IClassFixture<WithAda>
{
    [Theory]
    [InlineData("Bob")]
    [InlineData("Eve")]
    public void Each_test_starts_with_Ada(string name)
    {
        club.Execute($"INSERT INTO members VALUES ('{name}')");

        Assert.Equal(2L, club.Execute("SELECT count(*) FROM members"));
    }
}

[Collection("club")]
public sealed class EmptyClubTests(Club club)
{
    [Fact]
    public void Another_class_does_not_see_Ada() => Assert.Equal(0L, club.Execute("SELECT count(*) FROM members"));
}
#endregion

#region docs/data/sharing.md
public sealed class WithPrices(Club club) : IAsyncLifetime
{
    public async Task InitializeAsync()
    {
        await club.OnceAsync("prices", SeedPricesAsync);        // for every class that makes this call
        club.Execute("INSERT INTO members VALUES ('Ada')");     // for this class only
    }

    public Task DisposeAsync() => Task.CompletedTask;

    private async Task SeedPricesAsync(CancellationToken token)
    {
        await using var source = NpgsqlDataSource.Create(club.ConnectionString);
        await using var command = source.CreateCommand("CREATE TABLE prices AS SELECT 10 AS amount");
        await command.ExecuteNonQueryAsync(token);
    }
}
#endregion

[Collection("club")]
public sealed class FeeTests(Club club) : IClassFixture<WithPrices>
{
    [Fact]
    public void The_class_has_the_prices_and_one_member() => Assert.Equal(1L, club.Execute("SELECT count(*) FROM prices, members"));
}

[Collection("club")]
public sealed class InvoiceTests(Club club) : IClassFixture<WithPrices>
{
    [Fact]
    public void The_class_has_the_prices_and_one_member() => Assert.Equal(1L, club.Execute("SELECT count(*) FROM prices, members"));
}
