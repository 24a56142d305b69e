using Armadillo.Testing.MariaDb;
using Armadillo.Testing.MongoDb;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.RabbitMq;
using Armadillo.Testing.Redis;

namespace Armadillo.Testing.Kits.Tests;

public sealed class KitSurfaceTests
{
    private static readonly Dictionary<string, Type> _commonProperties = new()
    {
        ["Name"] = typeof(string),
        ["Image"] = typeof(string),
        ["FallbackImage"] = typeof(string),
        ["ExcludeFromReset"] = typeof(IReadOnlyList<string>),
        ["StartTimeout"] = typeof(TimeSpan),
        ["Adjust"] = typeof(Func<TopologySpec, TopologySpec>),
    };

    public static TheoryData<Type> Specs =>
        [typeof(PostgresSpec), typeof(MariaDbSpec), typeof(MongoDbSpec), typeof(RedisSpec), typeof(RabbitMqSpec)];

    [Theory]
    [MemberData(nameof(Specs))]
    public void Kits_have_the_same_names_for_the_same_things(Type spec)
    {
        var stem = spec.FullName![..^"Spec".Length];

        Assert.All(_commonProperties, property => Assert.Equal(property.Value, spec.GetProperty(property.Key)?.PropertyType));
        Assert.NotNull(spec.Assembly.GetType($"{stem}Fixture")?.GetProperty("ConnectionString"));
        Assert.NotNull(spec.Assembly.GetType($"{stem}Server")?.GetProperty("Instance"));
    }

    [Theory]
    [MemberData(nameof(Specs))]
    public void Adjust_and_StartTimeout_reach_every_instance(Type type)
    {
        var spec = (ITopologySpec)Activator.CreateInstance(type)!;
        Func<TopologySpec, TopologySpec> adjust = topology => topology.ReplaceInstances(one => one with { ForbiddenLogTexts = ["FATAL"] });
        type.GetProperty("Image")!.SetValue(spec, "server:1");
        type.GetProperty("Adjust")!.SetValue(spec, adjust);
        type.GetProperty("StartTimeout")!.SetValue(spec, TimeSpan.FromMinutes(7));

        var topology = spec.ToTopologySpec();

        Assert.Same(spec, topology.Source);
        Assert.Equal(TimeSpan.FromMinutes(7), topology.StartTimeout);
        Assert.All(topology.Instances, instance => Assert.Equal(["FATAL"], instance.ForbiddenLogTexts));
    }
}
