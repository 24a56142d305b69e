namespace Armadillo.Testing;

/// <summary>The values of the setting <see cref="ArmadilloOptions.Sweep"/>.</summary>
internal static class SweepKinds
{
    public const string Races = "races";
    public const string LostResponses = "lost-responses";

    /// <summary>Returns the names in lower case, including unknown ones.</summary>
    public static List<string> Parse(string? setting) =>
        [.. (setting ?? "").ToLowerInvariant().Split([',', ';', ' '], StringSplitOptions.RemoveEmptyEntries).Distinct()];

    public static bool IsValid(string? setting) => Parse(setting).TrueForAll(kind => kind is Races or LostResponses);
}
