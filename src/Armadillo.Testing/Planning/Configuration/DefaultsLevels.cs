using System.ComponentModel;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Configuration;

/// <summary>
/// The settings that each level of defaults changes. Level 1 is the defaults of the properties themselves. A level includes the earlier
/// ones, and never changes after its release.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class DefaultsLevels
{
    /// <summary>The sentence that follows the advice to change a setting, if level 2 makes that change.</summary>
    public const string Level2Advice = "That is the default at level 2 (<ArmadilloDefaults>2</ArmadilloDefaults>).";

    /// <summary>Defaults.targets has the same range.</summary>
    internal const int Newest = 2;

    /// <summary>Adds a row to the table. Every other source of settings wins over it. Adding a row again changes nothing.</summary>
    /// <param name="services">The collection, which must also get the section of the setting.</param>
    /// <param name="level">The first level with this default, from 2 to the newest level.</param>
    /// <param name="key">The setting, for example <c>Tests:PoolSize</c>.</param>
    /// <param name="value">The value, written as in an environment variable.</param>
    /// <returns>The collection.</returns>
    public static IServiceCollection AddArmadilloDefault(this IServiceCollection services, int level, string key, string value)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentOutOfRangeException.ThrowIfLessThan(level, 2);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(level, Newest);
        ArgumentException.ThrowIfNullOrEmpty(key);
        ArgumentException.ThrowIfNullOrEmpty(value);
        var row = new LevelDefault(level, key, value);
        if (!services.Any(service => service.ServiceType == typeof(LevelDefault) && row.Equals(service.ImplementationInstance)))
        {
            services.AddSingleton(row);
        }

        return services;
    }

    /// <summary>Adds the setting that selects the level, and the rows of the core. A kit adds its rows beside its section.</summary>
    internal static void AddTo(IServiceCollection services) => services
        .AddArmadilloSection<LevelSetting>("")
        .AddArmadilloDefault(level: 2, "Tests:AdvanceSequences", "true")
        .AddArmadilloDefault(level: 2, "Tests:AfterCrash", "FreshTopology")
        .AddArmadilloDefault(level: 2, "Tests:ApplyLockTimeouts", "true")
        .AddArmadilloDefault(level: 2, "Tests:DetailedRecordings", "true")
        .AddArmadilloDefault(level: 2, "Tests:FailOnEndedApplication", "true")
        .AddArmadilloDefault(level: 2, "Tests:FailOnForeignServers", "true")
        .AddArmadilloDefault(level: 2, "Tests:FreeKestrelPort", "true")
        .AddArmadilloDefault(level: 2, "Tests:HitDetachedWork", "true")
        .AddArmadilloDefault(level: 2, "Tests:Inference", "Off")
        .AddArmadilloDefault(level: 2, "Tests:InstancePerTest", "true")
        .AddArmadilloDefault(level: 2, "Tests:KeepWorkersFree", "true")
        .AddArmadilloDefault(level: 2, "Tests:MaxIdleTopologies", "8")
        .AddArmadilloDefault(level: 2, "Tests:PoolSize", "16")
        .AddArmadilloDefault(level: 2, "Tests:StrictRecordings", "true");
}

/// <summary>The default of one setting from a level on.</summary>
internal sealed record LevelDefault(int Level, string Key, string Value);

/// <summary>Declares the key of the level. The level is no option, because code sets options only after their defaults apply.</summary>
internal sealed class LevelSetting
{
    public int Defaults { get; set; } = 1;
}
