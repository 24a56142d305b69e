using System.Text;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Protocols;

/// <summary>Reads the statements of the SQL texts of one connection. It remembers the recent ones, because clients repeat them.</summary>
/// <param name="dialect">The dialect of the server.</param>
/// <param name="maxPatternLength">A pattern ends soon after this length.</param>
internal sealed class RecentStatements(SqlDialect dialect, int maxPatternLength)
{
    /// <summary>The limit for all remembered texts. Their tokens take ten times the memory.</summary>
    private const int MaxLength = 32 * 1024;

    private readonly Dictionary<string, List<ReadStatement>> _byText = new(StringComparer.Ordinal);
    private int _length;

    /// <summary>Returns the statements of a text. The caller must not change them.</summary>
    /// <inheritdoc cref="SqlTokens.Split" path="/param[@name!='dialect']"/>
    public List<ReadStatement> Read(string sql, bool keepsStrings, List<Range>? positions)
    {
        if (keepsStrings || positions is not null || sql.Length > MaxLength)
        {
            return ReadAnew(sql, keepsStrings, positions);
        }

        if (_byText.TryGetValue(sql, out var known))
        {
            return known;
        }

        if (_length + sql.Length > MaxLength)
        {
            _byText.Clear();
            _length = 0;
        }

        _length += sql.Length;
        return _byText[sql] = ReadAnew(sql, keepsStrings: false, positions: null);
    }

    private List<ReadStatement> ReadAnew(string sql, bool keepsStrings, List<Range>? positions) =>
        SqlTokens.Split(sql, dialect, keepsStrings, positions).ConvertAll(withStrings =>
        {
            var tokens = keepsStrings ? withStrings.ConvertAll(SqlTokens.HideString) : withStrings;
            return new ReadStatement(withStrings, tokens, SqlSummary.Of(tokens), GetPattern(tokens));
        });

    /// <summary>Lists of values count as one, because their lengths vary.</summary>
    private string GetPattern(List<string> tokens)
    {
        var pattern = new StringBuilder();
        for (var index = 0; index < tokens.Count && pattern.Length < maxPatternLength; index++)
        {
            pattern.Append(tokens[index]).Append(' ');
            while (tokens[index] == SqlTokens.Value && index + 2 < tokens.Count
                && tokens[index + 1] == "," && tokens[index + 2] == SqlTokens.Value)
            {
                index += 2;
            }
        }

        return pattern.ToString();
    }
}

/// <summary>One statement of a text.</summary>
/// <param name="WithStrings">The tokens, with the strings if those were asked for.</param>
/// <param name="Tokens">The tokens without any value.</param>
/// <param name="Summary">The operation and the name.</param>
/// <param name="Pattern">The text without values.</param>
internal sealed record ReadStatement(List<string> WithStrings, List<string> Tokens, SqlSummary Summary, string Pattern);
