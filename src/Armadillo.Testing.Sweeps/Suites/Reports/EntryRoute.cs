using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>
/// The routes that an accepted entry names, in any letter case. A <c>*</c> stands for any text within one route, and alone for every route
/// and pair. It stands for itself where the name of a route has one: in braces, in brackets, and as the only star, for the method.
/// </summary>
/// <remarks>
/// <c>POST /orders</c> matches all handlers with that pattern, such as <c>POST /orders [v2]</c>. <c>POST /api/*</c> matches no pair, and
/// <c>POST /orders + *</c> each pair that the report lists as <c>POST /orders + …</c>. Write <c>{*}</c> for the star that replaces an id in
/// a route without an endpoint.
/// </remarks>
internal sealed partial class EntryRoute
{
    public const string Everything = "*";

    /// <summary>Stands for the star that replaces an id in the name of a route without an endpoint.</summary>
    public const string LiteralStar = "{*}";

    /// <summary>Takes the place of a star that stands for itself. No route has this character.</summary>
    private const char HiddenStar = '\0';

    private readonly string _text;

    /// <summary>One pattern for each route; null without a wildcard.</summary>
    private readonly ResetExclusions[]? _patterns;

    public EntryRoute(string text)
    {
        _text = text;
        Routes = text.Split(RouteNames.PairSeparator);
        var patterns = Routes.Select(HideLiteralStars).ToList();
        if (patterns.Exists(pattern => pattern.Contains('*', StringComparison.Ordinal)))
        {
            _patterns = [.. patterns.Select(pattern => new ResetExclusions([pattern]))];
        }
    }

    /// <summary>One route, or the two of a pair, as they are written.</summary>
    public IReadOnlyList<string> Routes { get; }

    public bool HasWildcard => _patterns is not null;

    /// <summary>Returns the text that names a route or a pair, and no other.</summary>
    public static string Escape(string name) => EnclosedTextOrStar().Replace(name, match => match.Value == "*" ? LiteralStar : match.Value);

    public static string Unescape(string text) => text.Replace(LiteralStar, "*", StringComparison.Ordinal);

    /// <summary>Returns whether it names a route or a pair. A route without a variant stands for all variants of its pattern.</summary>
    public bool Names(string name) => Matches(name) || Matches(RouteNames.RemoveVariants(name));

    /// <summary>Returns whether it is the very name of a route or a pair, if each star stands for itself.</summary>
    public bool IsNameOf(string name) => Unescape(_text).Equals(name, StringComparison.OrdinalIgnoreCase);

    private static string HideLiteralStars(string route)
    {
        var hidden = EnclosedTextOrStar().Replace(
            route.Replace(LiteralStar, $"{HiddenStar}", StringComparison.Ordinal),
            match => match.Value == "*" ? match.Value : match.Value.Replace('*', HiddenStar));

        // An endpoint for any method is named "* /path".
        var isAnyMethod = hidden.StartsWith("* ", StringComparison.Ordinal) && hidden.LastIndexOf('*') == 0;
        return isAnyMethod ? HiddenStar + hidden[1..] : hidden;
    }

    /// <summary>A parameter ends at its last brace, because a constraint may have braces of its own.</summary>
    [GeneratedRegex(@"\{(\{\{|\}\}|[^{}])*\}|\[[^\[\]]*\]|\*", RegexOptions.ExplicitCapture)]
    private static partial Regex EnclosedTextOrStar();

    private bool Matches(string name)
    {
        if (_patterns is null)
        {
            return IsNameOf(name);
        }

        var routes = name.Replace('*', HiddenStar).Split(RouteNames.PairSeparator);
        return _text == Everything
            || (routes.Length == _patterns.Length && _patterns.Zip(routes).All(pair => pair.First.Contains(pair.Second)));
    }
}
