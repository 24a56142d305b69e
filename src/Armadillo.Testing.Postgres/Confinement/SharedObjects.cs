using System.Text.RegularExpressions;

namespace Armadillo.Testing.Postgres.Confinement;

/// <summary>Recognizes the SQL that changes what all databases share: databases, roles, tablespaces and their privileges.</summary>
internal static partial class SharedObjects
{
    /// <summary>Whether the code of one statement may change them.</summary>
    public static bool IsChangedByStatement(string code) => Change().Match(code) is { Success: true, Index: 0 };

    /// <summary>Whether the code of a block or a routine may change them.</summary>
    public static bool IsChangedByBody(string code) => Change().IsMatch(code);

    /// <summary>GRANT and REVOKE without ON concern the members of a role.</summary>
    [GeneratedRegex(
        """
        \b( (CREATE|ALTER|DROP) \s+ (ROLE|USER|GROUP|DATABASE|TABLESPACE)\b
          | (DROP|REASSIGN) \s+ OWNED\b
          | (COMMENT | SECURITY\s+LABEL (\s+FOR\s+\S+)?) \s+ ON \s+ (ROLE|DATABASE|TABLESPACE)\b (?!\s*[.=])
          | (GRANT|REVOKE)\b [^;]*? \bON \s+ (DATABASE|TABLESPACE|PARAMETER)\b
          | (GRANT|REVOKE)\b ((?!\sON\s)[^;])*? \b(TO|FROM)\b
          | (UPDATE|DELETE\s+FROM|INSERT\s+INTO) \s+ (ONLY\s+)? "?pg_ )
        """,
        SqlStatement.Options | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Change();
}
