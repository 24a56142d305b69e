using System.Text.RegularExpressions;
using Armadillo.Testing.Configuration;
using Armadillo.Testing.Postgres.Data;
using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres;

/// <summary>Names the line of a migration that has given away an object to which a test was denied access.</summary>
/// <param name="server">The server.</param>
internal sealed partial class OwnerHint(PostgresServer server)
{
    /// <summary>The failed test may have left the server suspended.</summary>
    private const int TimeoutSeconds = 5;

    private List<OwnerStatement> Statements => field ??= [.. server.Spec.Migrations.SelectMany(OwnerStatement.List)];

    /// <param name="failure">The test's exception, and what the server has logged during the test.</param>
    /// <returns>Null unless the text has such a denial, and the server confirms who owns the object.</returns>
    public string? ExplainFailure(string failure)
    {
        try
        {
            return Denial().Matches(failure).DistinctBy(denial => denial.Value).Select(Explain).FirstOrDefault(hint => hint is not null);
        }
        catch (Exception e) when (e is NpgsqlException or IOException)
        {
            return null;
        }
    }

    /// <summary>The server does not quote the name, and qualifies it only in some messages.</summary>
    private static bool BeginsWithName(string text, string name) => Regex.IsMatch(text, $@"^(\w+\.)?""?{Regex.Escape(name)}(?![\w$]|\.\w)");

    private string? Explain(Match denial)
    {
        if (Statements.Count == 0)
        {
            return null;
        }

        var (kind, rest) = (denial.Groups["kind"].Value, denial.Groups["rest"].Value);
        var hints =
            from owned in ListForeignObjects(kind, rest)
            where BeginsWithName(rest, owned.Name)
            from statement in Statements
            where statement.Role == owned.Owner && (statement.ObjectName ?? owned.Name) == owned.Name
            orderby owned.Name.Length descending, statement.ObjectName is null
            select $"The tests' user does not own the {kind} {owned.Name}, because line {statement.Line} of migration "
                + $"'{statement.Script}' has {statement.Clause}. If the tests should have full access, {ChooseRemedy(owned)}";
        return hints.FirstOrDefault();
    }

    private string ChooseRemedy(ForeignObject owned)
    {
        var remedy = "remove such statements (pg_dump --no-owner writes none), or set ";
        if (owned.CanBeTakenOver && !server.Spec.OwnDumpedObjects && DumpOwnership.FindDumps(server.Spec.Migrations).Count > 0)
        {
            return $"{remedy}Postgres:{nameof(PostgresSpec.OwnDumpedObjects)} to true. {DefaultsLevels.Level2Advice}";
        }

        return $"{remedy}{nameof(PostgresSpec.Superuser)} = true in the {nameof(PostgresSpec)}.";
    }

    /// <summary>Lists the objects whose names occur in a text, and whose owner's privileges the tests' user lacks.</summary>
    private List<ForeignObject> ListForeignObjects(string kind, string text)
    {
        var kinds = kind switch
        {
            "function" or "procedure" or "routine" or "aggregate" => "'ROUTINE'",
            "type" or "domain" => "'TYPE'",
            "schema" or "large object" => SqlText.Literal(kind.ToUpperInvariant()),
            _ => "'TABLE', 'SEQUENCE'",
        };
        var builder = server.Access.CreateSuperuserBuilder(server.Access.Names.MainDatabase);
        builder.Pooling = false;
        builder.Timeout = TimeoutSeconds;
        builder.CommandTimeout = TimeoutSeconds;
        var ownership = new DumpOwnership(server.Access);
        using var dataSource = NpgsqlDataSource.Create(builder);
        using var command = dataSource.CreateCommand($"""
            {OwnedObjects.Definition}
            , dumped AS (SELECT * FROM objects WHERE id >= 16384 AND {ownership.BelongsToSuperuser})
            SELECT name, pg_get_userbyid(owner)::text, ({ownership.BelongsToSuperuser} AND {ownership.IsUnrestricted}) IS TRUE FROM objects
            WHERE kind IN ({kinds}) AND strpos($1, name) > 0 AND NOT pg_has_role($2::name, owner, 'USAGE')
            """);
        command.Parameters.Add(new NpgsqlParameter { Value = text });
        command.Parameters.Add(new NpgsqlParameter { Value = server.Access.Names.User });
        using var reader = command.ExecuteReader();
        var objects = new List<ForeignObject>();
        while (reader.Read())
        {
            objects.Add(new ForeignObject(reader.GetString(0), reader.GetString(1), reader.GetBoolean(2)));
        }

        return objects;
    }

    [GeneratedRegex(
        "(permission denied for|must be owner of) (?<kind>(foreign )?table|(materialized )?view|relation|sequence|schema|type|domain"
        + @"|function|procedure|routine|aggregate|large object) (?<rest>[^\r\n]+)",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Denial();

    private sealed record ForeignObject(string Name, string Owner, bool CanBeTakenOver);
}
