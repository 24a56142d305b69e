using System.Text.RegularExpressions;
using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Confinement;

/// <summary>
/// Lets a migration drop and create its own database, as <c>EnsureDeleted</c> and <c>Migrate</c> of Entity Framework Core do. The library
/// runs these statements itself, because the migration's session is read-only and the new database needs its proof of ownership.
/// </summary>
internal static partial class TemplateRecreation
{
    /// <returns>What the session runs instead; null when the text is something else.</returns>
    public static async Task<string?> TryRunAsync(string sql, PostgresAccess access, CancellationToken cancellationToken)
    {
        var template = access.Names.Template;
        if (SqlStatement.Split(sql).FindAll(statement => statement.Code.Length > 0) is not [var only]
            || DatabaseStatement().Match(only.Code) is not { Success: true } match || match.Groups["name"].Value != template)
        {
            return null;
        }

        var options = "";
        if (match.Groups["create"].Success)
        {
            var owner = Owner().IsMatch(only.Code) ? "" : $"OWNER {PostgresAccess.Quote(access.Names.User)}";
            options = $"\n{owner} {access.SignDatabase(template)}";
        }

        try
        {
            await access.AdministerAsync(cancellationToken, only.Text + options).ConfigureAwait(false);
            return "DO 'BEGIN END'";
        }
        catch (PostgresException e)
        {
            return "DO " + SqlText.Literal($"BEGIN RAISE SQLSTATE '{e.SqlState}' USING MESSAGE = {SqlText.Literal(e.MessageText)}; END");
        }
    }

    [GeneratedRegex(
        """^((?<create>CREATE)\s+DATABASE|DROP\s+DATABASE(\s+IF\s+EXISTS)?)\s+("(?<name>\w+)"|(?<name>\w+))(\s|$)""", SqlStatement.Options)]
    private static partial Regex DatabaseStatement();

    [GeneratedRegex(@"\bOWNER\b", SqlStatement.Options)]
    private static partial Regex Owner();
}
