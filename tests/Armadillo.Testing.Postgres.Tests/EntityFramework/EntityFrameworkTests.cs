using Microsoft.EntityFrameworkCore;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>Runs with Entity Framework Core 8, 9 and 10, each with its own Npgsql.</summary>
public sealed class EntityFrameworkTests(TestDatabase database) : IClassFixture<Library>
{
    /// <summary>More than the 20 service providers that Entity Framework Core allows.</summary>
    public static TheoryData<int> Tries => [.. Enumerable.Range(0, 22)];

    [Theory]
    [MemberData(nameof(Tries))]
    public async Task Many_tests_can_use_the_data_source(int number)
    {
        await using var context = new LibraryContext(new DbContextOptionsBuilder<LibraryContext>().UseNpgsql(database.DataSource).Options);
        context.Books.Add(new Book { Title = $"Volume {number}" });
        await context.SaveChangesAsync();

        Assert.Equal($"Volume {number}", (await context.Books.SingleAsync()).Title);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_test_can_delete_its_database_and_create_it_from_the_model(bool usesDataSource)
    {
        var options = new DbContextOptionsBuilder<LibraryContext>();
        await using var context = new LibraryContext((usesDataSource ? options.UseNpgsql(database.DataSource) : options.UseNpgsql(database.ConnectionString)).Options);

        await context.Database.EnsureDeletedAsync();
        await context.Database.EnsureCreatedAsync();

        context.Books.Add(new Book { Title = "Emma" });
        await context.SaveChangesAsync();
        Assert.Equal("Emma", await database.ExecuteScalarAsync<string>("SELECT \"Title\" FROM \"Books\""));
        await using var command = database.DataSource.CreateCommand("SELECT count(*) FROM \"Books\"");
        Assert.Equal(1L, await command.ExecuteScalarAsync());
    }
}

public sealed class Library() : PostgresFixture(SqlMigration.FromCode("model", async (connectionString, cancellationToken) =>
{
    await using var context = new LibraryContext(new DbContextOptionsBuilder<LibraryContext>().UseNpgsql(connectionString).Options);
    await context.Database.EnsureCreatedAsync(cancellationToken);
}))
{
    /// <summary>The first use of Entity Framework takes seconds of CPU time, which a busy machine spreads over much longer.</summary>
    protected override PostgresSpec Configure(PostgresSpec spec) => spec with { StartTimeout = TimeSpan.FromMinutes(5) };
}

public sealed class LibraryContext(DbContextOptions<LibraryContext> options) : DbContext(options)
{
    public DbSet<Book> Books => Set<Book>();
}

public sealed class Book
{
    public int Id { get; set; }

    public required string Title { get; set; }
}
