using Armadillo.Testing.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tool.Tests;

/// <summary>A released level never changes. Do not edit this table to make a test pass.</summary>
public sealed class ReleasedLevelTests
{
    private static readonly (string Key, string Level1, string Level2)[] _released =
    [
        ("ArangoDb:AllowListingDatabases", "False", "true"),
        ("ArangoDb:Cluster:FastElections", "True", "false"),
        ("ArangoDb:ResetData", "False", "true"),
        ("MariaDb:LoadTimeZones", "False", "true"),
        ("MongoDb:AddErrorLabels", "False", "true"),
        ("Postgres:InheritRoles", "True", "false"),
        ("Postgres:OwnDumpedObjects", "False", "true"),
        ("Postgres:VacuumLargeIndexes", "False", "true"),
        ("Tests:AdvanceSequences", "False", "true"),
        ("Tests:AfterCrash", "FailFast", "FreshTopology"),
        ("Tests:ApplyLockTimeouts", "False", "true"),
        ("Tests:DetailedRecordings", "False", "true"),
        ("Tests:FailOnEndedApplication", "False", "true"),
        ("Tests:FailOnForeignServers", "False", "true"),
        ("Tests:FreeKestrelPort", "False", "true"),
        ("Tests:HitDetachedWork", "False", "true"),
        ("Tests:Inference", "On", "Off"),
        ("Tests:InstancePerTest", "False", "true"),
        ("Tests:KeepWorkersFree", "False", "true"),
        ("Tests:MaxIdleTopologies", "", "8"),
        ("Tests:PoolSize", "", "16"),
        ("Tests:StrictRecordings", "False", "true"),
    ];

    private readonly IServiceCollection _services = new ServiceCollection().AddArmadillo();

    public ReleasedLevelTests()
    {
        foreach (var kit in InstalledKits.Find())
        {
            kit.AddServices(_services);
        }
    }

    [Fact]
    public void Level_1_has_its_released_values() => Assert.All(_released, row => Assert.Equal(row.Level1, ReadDefault(row.Key)));

    [Fact]
    public void Level_2_has_exactly_its_released_rows() => Assert.Equal(
        _released.Select(row => (row.Key, row.Level2)),
        List<LevelDefault>().Where(row => row.Level <= 2).OrderBy(row => row.Key, StringComparer.Ordinal)
            .Select(row => (row.Key, row.Value)));

    private IEnumerable<T> List<T>() => _services.Select(service => service.ImplementationInstance).OfType<T>();

    /// <summary>Level 1 is the defaults of the properties themselves.</summary>
    private string ReadDefault(string key)
    {
        var separator = key.LastIndexOf(':');
        var section = List<RegisteredSection>().First(section => section.Path == key[..separator]).TargetType;
        var type = section.IsAbstract ? Array.Find(section.Assembly.GetExportedTypes(), other => IsSpecOf(other, section))! : section;
        return $"{type.GetProperty(key[(separator + 1)..])!.GetValue(Activator.CreateInstance(type))}";

        static bool IsSpecOf(Type type, Type section) => type.IsSubclassOf(section) && type.GetConstructor(Type.EmptyTypes) is not null;
    }
}
