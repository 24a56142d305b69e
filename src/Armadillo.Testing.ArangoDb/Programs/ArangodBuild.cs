using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Programs;

/// <summary>
/// What an arangod said of itself: its version, its build and the startup options that it knows. The versions differ in their options, and an unknown
/// one ends the start.
/// </summary>
/// <param name="arangod">The program.</param>
/// <param name="versionText">For example <c>3.12.5</c>.</param>
/// <param name="details">What it says of its build.</param>
/// <param name="listedOptions">The roles that have an option, by its name; none when it does not say.</param>
/// <param name="obsoleteOptions">Options that it accepts although they are not in its list.</param>
internal sealed class ArangodBuild(
    Arangod arangod,
    string versionText,
    Dictionary<string, string> details,
    Dictionary<string, HashSet<string>> listedOptions,
    List<string> obsoleteOptions)
{
    /// <summary>Options of 3.x that 4.0 has under another name.</summary>
    private static readonly (string Old, string New)[] _renamedSections = [("ssl.", "tls.")];

    /// <summary>Returns whether a detail of the version is <c>true</c>, for example <c>failure-tests</c>.</summary>
    public bool HasFeature(string feature) => details.TryGetValue(feature, out var value) && value == "true";

    /// <summary>Returns whether the server accepts the option.</summary>
    public bool Knows(string option) => listedOptions.ContainsKey(option) || obsoleteOptions.Contains(option) || option.StartsWith("emulator.", StringComparison.Ordinal);

    /// <summary>Returns the name under which this version has an option; null when it does not know it.</summary>
    public string? FindName(string option)
    {
        var names = _renamedSections.Where(section => option.StartsWith(section.Old, StringComparison.Ordinal)).Select(section => section.New + option[section.Old.Length..]).Prepend(option);
        return names.FirstOrDefault(Knows);
    }

    /// <summary>Returns options of this library without those that this version does not know, or that do nothing in this role.</summary>
    /// <param name="options">The options.</param>
    /// <param name="role">The role as the program names it, for example <c>dbserver</c>.</param>
    /// <param name="userOptions">Options of the user among them, which stay whatever their roles are. Default: none.</param>
    public StartupOptions Adapt(StartupOptions options, string role, StartupOptions? userOptions = null)
    {
        var adapted = StartupOptions.None;
        foreach (var name in options.Names)
        {
            if (FindName(name) is { } known && (AppliesTo(known, role) || userOptions?[name].Count > 0))
            {
                adapted = adapted.With(known, options[name]);
            }
        }

        return adapted;
    }

    /// <summary>Returns the options that a property of the spec stands for.</summary>
    /// <exception cref="TestSkippedException">This build lacks the feature.</exception>
    public StartupOptions Require(StartupOptions options, string role) => options.Names.FirstOrDefault(name => FindName(name) is null) is { } missing
        ? throw new TestSkippedException($"{Describe()} has no option '{missing}', which the spec needs")
        : Adapt(options, role);

    /// <summary>For messages, for example <c>arangod at /usr/sbin/arangod, version 3.12.5</c>.</summary>
    public string Describe() => $"{arangod}, version {versionText},";

    /// <summary>Returns the problem with an option of the user that it refuses.</summary>
    public string DescribeUnknownOption(string option) =>
        $"{Describe()} does not know the startup option '{option}'. The nearest that it knows is '{Spelling.FindNearest(option, listedOptions.Keys)}'.";

    /// <summary>The list of 3.12 names no role for some options that all roles have, such as <c>server.descriptors-minimum</c>.</summary>
    private bool AppliesTo(string option, string role) =>
        !listedOptions.TryGetValue(option, out var roles) || roles.Count == 0 || roles.Contains(role);
}
