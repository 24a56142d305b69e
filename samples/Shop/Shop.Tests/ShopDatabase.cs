namespace Shop.Tests;

/// <summary>The server on which each test gets a database with the result of the migrations.</summary>
public sealed class ShopDatabase() : PostgresFixture(SqlMigration.FromDirectory("migrations"));
