using System.Text.Json.Nodes;

namespace Armadillo.ArangodEmulator.Search;

/// <summary>The analyzers that every server has.</summary>
internal static class BuiltInAnalyzers
{
    // In the recorded order.
    private static readonly string[] _languages = ["es", "nl", "", "de", "no", "pt", "ru", "en", "it", "fi", "sv", "zh", "fr"];

    public static IEnumerable<string> Names => _languages.Select(NameOf);

    public static Analyzer? Find(string name) => Array.Find(_languages, l => NameOf(l) == name) switch
    {
        null => null,
        "" => new Analyzer(Analyzer.Identity, [], new JsonArray("frequency", "norm")),
        var language => new Analyzer(
            Analyzer.TextType,
            new JsonObject
            {
                ["locale"] = language,
                ["case"] = "lower",
                ["stopwords"] = new JsonArray(),
                ["accent"] = false,

                // Chinese has no stems.
                ["stemming"] = language != "zh",
            },
            new JsonArray("frequency", "position", "norm")),
    };

    private static string NameOf(string language) => language.Length == 0 ? Analyzer.Identity : $"{Analyzer.TextType}_{language}";
}
