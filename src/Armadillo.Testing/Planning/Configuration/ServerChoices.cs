using System.Reflection;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Configuration;

/// <summary>Lets the later of two sources choose the server. <see cref="ServerChoiceAttribute"/> says which settings compete.</summary>
internal static class ServerChoices
{
    /// <summary>Returns whether a configured setting removes one from an earlier source.</summary>
    public static bool Replaces(ConfigurationKey later, string laterValue, ConfigurationKey earlier, string earlierValue)
    {
        // A subsection, such as that of a cluster, otherwise wins over its parent.
        var section = later.Path[..^later.Property.Name.Length];
        if (FindChoice(later.Property, laterValue) is not { } choice || FindChoice(earlier.Property, earlierValue) is null
            || !earlier.Path.StartsWith(section, StringComparison.Ordinal))
        {
            return false;
        }

        return choice.Conflicts.Concat(choice.YieldsTo).Append(later.Property.Name).Contains(earlier.Property.Name);
    }

    /// <summary>Returns a spec without the configured settings that conflict with a choice that code has made since.</summary>
    /// <param name="spec">The spec after the code has changed it.</param>
    /// <param name="isConfigured">Returns whether the value of a property comes from the configuration.</param>
    public static TSpec PreferCode<TSpec>(TSpec spec, Func<PropertyInfo, bool> isConfigured)
        where TSpec : ITopologySpec
    {
        var choices = spec.GetType().GetProperties()
            .Where(property => property.IsDefined(typeof(ServerChoiceAttribute)))
            .Where(property => FindChoice(property, property.GetValue(spec)) is not null)
            .ToLookup(isConfigured);

        // A path such as /usr/bin/redis-server may exist both here and in the configured image, which has always been run then.
        var conflicts = choices[false].Select(property => property.GetCustomAttribute<ServerChoiceAttribute>()!)
            .Where(choice => !choice.NeedsLocalFile).SelectMany(choice => choice.Conflicts).ToList();
        var replaced = choices[true].Where(property => conflicts.Contains(property.Name)).ToList();
        if (replaced.Count == 0)
        {
            return spec;
        }

        var copy = typeof(object).GetMethod(nameof(MemberwiseClone), BindingFlags.NonPublic | BindingFlags.Instance)!.Invoke(spec, null)!;
        replaced.ForEach(property => property.SetValue(copy, null));
        return (TSpec)copy;
    }

    private static ServerChoiceAttribute? FindChoice(PropertyInfo property, object? value)
    {
        if (value is null || property.GetCustomAttribute<ServerChoiceAttribute>() is not { } choice)
        {
            return null;
        }

        var isLocalFile = value is string path && Path.GetFileName(path) != path && File.Exists(path);
        return isLocalFile || !choice.NeedsLocalFile ? choice : null;
    }
}
