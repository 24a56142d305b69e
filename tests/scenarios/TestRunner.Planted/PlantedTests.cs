namespace TestRunner.Planted;

public sealed class PlantedFixture : IAsyncLifetime
{
    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Plan.FollowAsync("cleanup");
}

public sealed class PlantedTests : IClassFixture<PlantedFixture>
{
    [PlantedFact]
    public Task Fact() => Plan.FollowAsync("fact");

    /// <summary>Its name begins with that of the other fact, whose rerun must not select it.</summary>
    [Fact]
    public Task Fact_beside_it() => Plan.FollowAsync("neighbor");

    [Theory]
    [InlineData("row (1)")]
    [InlineData("row 2")]
    [InlineData("row 3")]
    public Task Theory(string row) => Plan.FollowAsync(row);
}
