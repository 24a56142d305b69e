using System.Text;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Strings;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Functions;

/// <summary>Matches, splits and replaces by wildcards, regular expressions and lists of strings.</summary>
internal static class PatternFunctions
{
    public static AqlFunction? Find(string name) => name switch
    {
        "LIKE" => new(2, 3, static call => LikePattern.IsMatch(call[0].ToText(), call[1].ToText(), call.Flag(2))),
        "REGEX_TEST" => OfRegex(2, 3, static (regex, call) => regex.Match(call[0].ToText()).Success),
        "REGEX_MATCHES" => OfRegex(2, 3, Matches),
        "REGEX_REPLACE" => OfRegex(3, 4, Replace),
        "REGEX_SPLIT" => OfRegex(2, 4, RegexSplit),
        "SPLIT" => new(1, 3, Split),
        "SUBSTITUTE" => new(2, 4, Substitute),
        _ => null,
    };

    /// <summary>Creates a function whose second argument is a pattern, and whose first optional one ignores case.</summary>
    private static AqlFunction OfRegex(int minArguments, int maxArguments, Func<AqlRegex, Call, AqlValue> run) =>
        new(minArguments, maxArguments, call =>
        {
            var regex = call.Context.GetRegex(call[1].ToText(), call.Flag(minArguments));
            return regex is null ? InvalidRegex(call) : run(regex, call);
        });

    private static AqlValue InvalidRegex(Call call) => call.Warn(1543, "invalid regex value");

    private static AqlValue Matches(AqlRegex regex, Call call)
    {
        var match = regex.Match(call[0].ToText());
        return match.Success ? AqlValue.Array(match.Groups.Values.Select(static group => group.Value)) : AqlValue.Null;
    }

    private static AqlValue Replace(AqlRegex regex, Call call) =>
        regex.Replace(call[0].ToText(), call[2].ToText(), AqlValue.MaxSize) is { } replaced ? replaced : InvalidRegex(call);

    private static AqlValue RegexSplit(AqlRegex regex, Call call)
    {
        var text = call[0].ToText();
        if (call[1].ToText().Length == 0)
        {
            return Limited(Characters(text), call, 3);
        }

        return Limited(text.Length == 0 ? [""] : regex.Split(text), call, 3);
    }

    private static AqlValue Split(Call call)
    {
        if (call.Count == 1)
        {
            return new AqlArray([call[0]]);
        }

        if (call[1].AsObject is not null)
        {
            return call.InvalidArgument();
        }

        var text = call[0].ToText();
        if (call[1].AsString is null && call[1].AsArray is null or [])
        {
            // The source splits by an empty pattern here, and keeps the empty fields at both ends.
            return Limited(text.Length == 0 ? [""] : ["", .. Characters(text), ""], call, 2);
        }

        var separators = (call[1].AsArray ?? new AqlArray([call[1]])).Select(static separator => separator.AsString ?? "").ToArray();
        return Limited(separators.Contains("") ? Characters(text) : text.Split(separators, StringSplitOptions.None), call, 2);
    }

    private static IEnumerable<string> Characters(string text) => text.EnumerateRunes().Select(static rune => rune.ToString());

    private static AqlValue Limited(IEnumerable<string> fields, Call call, int limitIndex)
    {
        if (call.Count <= limitIndex)
        {
            return AqlValue.Array(fields);
        }

        if (!call[limitIndex].IsNumber)
        {
            return call.InvalidArgument();
        }

        var limit = call[limitIndex].ToPosition();
        return limit < 0 ? AqlValue.Null : AqlValue.Array(fields.Take(limit));
    }

    private static AqlValue Substitute(Call call)
    {
        var limitIndex = call[1].AsObject is null ? 3 : 2;
        if (call.Count > limitIndex + 1)
        {
            return call.Warn(1541, "invalid number of arguments");
        }

        if (Substitutions(call) is not { } substitutions)
        {
            return call.InvalidArgument();
        }

        if (substitutions.Exists(static substitution => substitution.Search.Length == 0))
        {
            throw QueryError.Refusal("SUBSTITUTE() with an empty search string");
        }

        var text = call[0].ToText();
        var remaining = call.Count > limitIndex ? call[limitIndex].ToInteger() : -1;
        var result = new StringBuilder();
        var next = 0;
        while (next < text.Length && remaining is -1 or > 0)
        {
            var index = substitutions.FindIndex(substitution => text.AsSpan(next).StartsWith(substitution.Search));
            if (index < 0)
            {
                result.Append(text[next++]);
                continue;
            }

            if (result.Append(substitutions[index].Replacement).Length > AqlValue.MaxSize)
            {
                throw QueryError.TooMuchMemory();
            }

            next += substitutions[index].Search.Length;
            remaining = Math.Max(remaining - 1, -1);
        }

        return result.Append(text.AsSpan(next)).ToString();
    }

    /// <summary>Returns null if an argument has a wrong type.</summary>
    private static List<(string Search, string Replacement)>? Substitutions(Call call)
    {
        List<(AqlValue Search, AqlValue Replacement)> pairs;
        if (call[1].AsObject is { } mapping)
        {
            pairs = [.. mapping.Attributes.Select(static attribute => ((AqlValue)attribute.Name, attribute.Value))];
        }
        else if (call.Count == 2 || call[2].Type is AqlType.String or AqlType.Array)
        {
            var searches = call[1].AsArray ?? new AqlArray([call[1]]);
            pairs = [.. searches.Select((search, i) => (search, call[2].AsArray?.At(i) ?? call[2]))];
        }
        else
        {
            return null;
        }

        if (pairs.Exists(static pair => pair.Search.AsString is null || pair.Replacement.Type is not (AqlType.String or AqlType.Null)))
        {
            return null;
        }

        return [.. pairs.Select(static pair => (pair.Search.ToText(), pair.Replacement.ToText()))];
    }
}
