namespace Armadillo.Testing.ArangoDb.Programs;

/// <summary>Classifies arangod's log lines.</summary>
/// <remarks>
/// The format is documented since 3.5, but the IDs are not. They only select lines for reports, and no wait depends on them.
/// </remarks>
internal static class ArangodLogLines
{
    /// <summary>As text with and without message ids, and as JSON.</summary>
    private static readonly string[] Marks =
    [
        .. new[] { "FATAL", "ERROR", "WARNING" }.SelectMany(level => new[] { $" {level} [", $" {level} {{", $"\"level\":\"{level}\"" }),
        "{crash}", "\"topic\":\"crash\"",
    ];

    /// <summary>
    /// Known noise: maintainer build banners, lines that the legacy harness leaves out, and the warning of agents about the path for
    /// intermediate results that this library sets (97ac6).
    /// </summary>
    private static readonly string[] HarmlessWarnings =
    [
        .. new[] { "0458b", "bd666", "de8f3", "e8b68", "1afb1", "d72fb", "f3108", "97ac6" }
            .SelectMany(id => new[] { $"[{id}]", $"\"id\":\"{id}\"" }),
        "WARNING about to execute:",
    ];

    /// <summary>The topics that show the work of clients.</summary>
    private static readonly string[] ClientTopics = ["{requests}", "{queries}", "{audit-"];

    public static bool IsRoutine(string line) =>
        line.Contains(" INFO [", StringComparison.Ordinal) && !ClientTopics.Any(topic => line.Contains(topic, StringComparison.Ordinal));

    public static bool IsImportant(string line) =>
        Marks.Any(mark => line.Contains(mark, StringComparison.Ordinal)) && !HarmlessWarnings.Any(noise => line.Contains(noise, StringComparison.Ordinal));
}
