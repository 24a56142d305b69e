using Armadillo.Testing;
using Armadillo.Testing.Postgres;

namespace Examples.Postgres.DataSource;

public enum Mood
{
    Calm,
    VeryHungry,
}

public sealed class Moods() : PostgresFixture(SqlMigration.FromSql("CREATE TYPE mood AS ENUM ('calm', 'very_hungry')"))
{
    protected override PostgresSpec Configure(PostgresSpec spec) =>
        spec with { ConfigureDataSource = builder => builder.MapEnum<Mood>() };
}

public sealed class MoodTests(TestDatabase database) : IClassFixture<Moods>
{
    [Fact]
    public async Task An_enum_is_mapped()
    {
        await using var command = database.DataSource.CreateCommand("SELECT 'very_hungry'::mood");

        Assert.Equal(Mood.VeryHungry, await command.ExecuteScalarAsync());
    }
}
