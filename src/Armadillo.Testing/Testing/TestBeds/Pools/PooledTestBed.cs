namespace Armadillo.Testing.TestBeds;

/// <summary>A member of the pool whose servers outlive the fixtures that use them.</summary>
/// <param name="testBed">The test bed.</param>
/// <param name="identity">Describes the fixture that has created the test bed.</param>
internal sealed class PooledTestBed(TestBed testBed, FixtureIdentity identity) : PoolMember
{
    public override TestBed TestBed => testBed;

    public FixtureIdentity Identity => identity;

    /// <summary>The configuration of the application that has written the startup data.</summary>
    public IReadOnlyCollection<(string Key, string? Value)> Configuration { get; set; } = [];

    public override bool IsEqualTo(IPoolMember other) => other is PooledTestBed pooled && identity.IsInPoolOf(pooled.Identity);

    public override Task StartAsync(bool isCopy, CancellationToken cancellationToken) =>
        testBed.StartOrDisposeAsync(isCopy, cancellationToken);

    public override Task StopAsync() => testBed.DisposeAsync().AsTask();
}
