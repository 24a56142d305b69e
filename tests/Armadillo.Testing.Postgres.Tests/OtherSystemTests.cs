using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.Postgres.Tests;

[Slow]
public sealed class OtherSystemTests
{
    [Fact]
    public Task Tests_pass_without_what_only_Linux_has() => OtherSystem.RunTestsAsync(
        typeof(OtherSystemTests).Assembly, "TestDatabaseTests", "Later_starts_use_the_cache", "Data_survives_a_kill");
}
