using Armadillo.Testing.Postgres.Tests.FailurePoints;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Postgres.Tests.Level1;

[Needs("pgbouncer")]
public sealed class RequestTests(SharedSeries<RequestTests.Bank> series) : IClassFixture<SharedSeries<RequestTests.Bank>>
{
    private TestSeries<Bank> Tests => series.Tests;

    [Fact]
    public async Task Work_without_an_execution_context_misses_the_point_of_an_action_and_is_named()
    {
        var (_, problems) = await Tests.TryRunAsync(
            () => Tests.Fixture.Server.Instance.FailurePoints.SetDuringAsync(
                Requests.Writing("orders"),
                PostgresErrors.SerializationFailure.Once(),
                () => CallerTests.OrderDetachedAsync(Tests.Fixture.ConnectionString)),
            [Tests.Fixture]);

        Assert.Contains("set Tests:HitDetachedWork", Assert.Single(problems).Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task An_omitted_query_is_a_warning() => Tests.RunAsync(async () =>
    {
        var database = await Tests.Fixture.CreateDatabaseAsync();

        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync("SELECT FROM pg_type"));

        sent.AssertAtMost(0);
        Assert.Contains(
            sent.Parsed.RecordedAction.Warnings.Printed, text => text.Contains("'SELECT FROM pg_type'", StringComparison.Ordinal));
    });

    public sealed class Bank : ObservedBank
    {
        protected override void ConfigureServices(IServiceCollection services) => services.UseLevel1();
    }
}
