namespace LostCommit;

[ObserveConnections]
public sealed class Shop() : PostgresFixture(SqlMigration.FromSql("""CREATE TABLE "Payments" ("Id" uuid PRIMARY KEY, "Amount" int)"""));

public sealed class CheckoutTests(TestDatabase database) : IClassFixture<Shop>
{
    private readonly Checkout _checkout = new(database.ConnectionString);

    [Fact]
    public async Task The_retry_reports_success_and_stores_nothing()
    {
        await database.FailurePoints.SetAsync(Requests.Commit, PostgresErrors.SerializationFailure.Once());

        await _checkout.PayAsync(10);

        // This asserts the bug.
        Assert.Equal(0, await CountPaymentsAsync());
    }

    [Fact]
    public async Task With_the_fix_the_retry_stores_the_payment_once()
    {
        await database.FailurePoints.SetAsync(Requests.Commit, PostgresErrors.SerializationFailure.Once());

        await _checkout.PaySafelyAsync(10);

        Assert.Equal(1, await CountPaymentsAsync());
    }

    private Task<long> CountPaymentsAsync() => database.ExecuteScalarAsync<long>("""SELECT count(*) FROM "Payments" """);
}
