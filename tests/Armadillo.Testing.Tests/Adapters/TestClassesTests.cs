using Armadillo.Testing.Runs;

namespace Armadillo.Testing.Tests.Adapters;

public sealed class TestClassesTests
{
    [Fact]
    public void Collection_fixtures_of_a_base_class_are_found() => Assert.Equal([typeof(Fixture)], TestClasses.GetDeclaredFixtures(typeof(Derived)));

    [CollectionDefinition("declares a fixture")]
    public sealed class Definition : ICollectionFixture<Fixture>;

    [Collection("declares a fixture")]
    public abstract class Base;

    public sealed class Derived : Base;

    public sealed class Fixture : TopologyFixture<NoSpec>;

    public sealed record NoSpec : ITopologySpec
    {
        public TopologySpec ToTopologySpec() => throw new NotSupportedException();
    }
}
