using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.Postgres.Tests;

[Slow]
public sealed class OtherSystemTests
{
    [Fact]
    public Task Tests_pass_without_what_only_Linux_has() => OtherSystem.RunTestsAsync(
        typeof(OtherSystemTests).Assembly, "TestDatabaseTests.Each_test", "Data_survives_a_kill");
}
