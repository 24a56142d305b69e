using System.Text;
using System.Text.RegularExpressions;
using Armadillo.ArangodEmulator.Queries.Errors;

namespace Armadillo.ArangodEmulator.Queries.Strings;

/// <summary>A regular expression that matches, splits and replaces as ICU does.</summary>
internal sealed class AqlRegex(Regex regex, Dictionary<string, int> groupNumbers)
{
    /// <summary>A match cannot be canceled, so this ends one that backtracks without end.</summary>
    public static TimeSpan MatchTimeout => TimeSpan.FromSeconds(5);

    /// <summary>Returns null for an invalid pattern.</summary>
    public static AqlRegex? Create(string pattern, bool ignoreCase)
    {
        try
        {
            var translation = new RegexTranslation(pattern);
            var options = RegexOptions.CultureInvariant | (ignoreCase ? RegexOptions.IgnoreCase : RegexOptions.None);
            return new AqlRegex(new Regex(translation.Translate(), options, MatchTimeout), translation.GroupNumbers);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    public Match Match(string text) => regex.Match(text);

    /// <summary>Returns the text between the matches, and the groups of each match in its place.</summary>
    public IEnumerable<string> Split(string text)
    {
        var start = 0;
        foreach (var match in Matches(text))
        {
            yield return text[start..match.Index];
            foreach (var group in match.Groups.Values.Skip(1))
            {
                yield return group.Value;
            }

            start = match.Index + match.Length;
            if (start == text.Length)
            {
                break;
            }
        }

        yield return text[start..];
    }

    /// <summary>Returns null if the replacement refers to a group that does not exist.</summary>
    public string? Replace(string text, string replacement, int maxLength)
    {
        var result = new StringBuilder();
        var start = 0;
        foreach (var match in Matches(text))
        {
            result.Append(text, start, match.Index - start);
            start = match.Index + match.Length;
            if (!TryAppendReplacement(result, replacement, match))
            {
                return null;
            }

            if (result.Length > maxLength)
            {
                throw QueryError.TooMuchMemory();
            }
        }

        return result.Append(text, start, text.Length - start).ToString();
    }

    private IEnumerable<Match> Matches(string text)
    {
        for (var match = regex.Match(text); match.Success; match = match.NextMatch())
        {
            // .NET also tries the position between the halves of a surrogate pair.
            if (match.Index == text.Length || !char.IsLowSurrogate(text[match.Index]))
            {
                yield return match;
            }
        }
    }

    private bool TryAppendReplacement(StringBuilder result, string replacement, Match match)
    {
        for (var i = 0; i < replacement.Length;)
        {
            var character = replacement[i++];
            if (character == '$')
            {
                if (ReadGroupNumber(replacement, ref i, match.Groups.Count) is not { } number)
                {
                    return false;
                }

                result.Append(match.Groups[number].ValueSpan);
            }
            else if (character != '\\')
            {
                result.Append(character);
            }
            else if (i < replacement.Length)
            {
                if (replacement[i] is 'u' or 'U')
                {
                    throw QueryError.Refusal(@"'\u' in the replacement of a regular expression");
                }

                result.Append(replacement[i++]);
            }
        }

        return true;
    }

    /// <summary>Reads <c>{name}</c>, or as many digits as still give the number of a group.</summary>
    private int? ReadGroupNumber(string replacement, ref int next, int groupCount)
    {
        if (replacement.AsSpan(next) is ['{', .. var rest] && rest.IndexOf('}') is > 0 and var length)
        {
            next += length + 2;
            return groupNumbers.TryGetValue(rest[..length].ToString(), out var named) ? named : null;
        }

        int? number = null;
        for (; next < replacement.Length && char.IsAsciiDigit(replacement[next]); next++)
        {
            var longer = (number.GetValueOrDefault() * 10) + (replacement[next] - '0');
            if (longer >= groupCount)
            {
                break;
            }

            number = longer;
        }

        return number;
    }
}
