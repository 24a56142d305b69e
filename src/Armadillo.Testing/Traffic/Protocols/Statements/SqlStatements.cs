using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Protocols;

/// <summary>Reads an SQL text into <see cref="RequestStatement"/>s.</summary>
internal static class SqlStatements
{
    /// <summary>Reports show less of a statement.</summary>
    private const int MaxEmbeddedLength = 4000;

    /// <param name="sql">The text; null when it is unknown.</param>
    /// <param name="isTruncated">Whether its end is missing.</param>
    /// <param name="dialect">The dialect of the server.</param>
    /// <param name="parameters">The values of its placeholders.</param>
    public static List<RequestStatement> Read(
        string? sql, bool isTruncated, SqlDialect dialect, IReadOnlyList<StatementValue> parameters)
    {
        var statements = sql is null ? [] : Read(sql, dialect, parameters);
        if (isTruncated && statements is [.., var last])
        {
            // The missing text may add a table or widen a filter.
            statements[^1] = last with { Tables = [.. last.Tables.Select(WithUnknownFilter)], AreTablesComplete = false };
        }

        if (sql is null || isTruncated)
        {
            statements.Add(new RequestStatement(StatementOperation.Unknown) { IsSql = true });
        }

        return statements;
    }

    private static TableAccess WithUnknownFilter(TableAccess access) => new(access.Kind, access.Table)
    {
        Schema = access.Schema,
        HasFurtherCondition = true,
        Columns = access.Columns,
        Values = access.Values,
    };

    private static List<RequestStatement> Read(string sql, SqlDialect dialect, IReadOnlyList<StatementValue> parameters)
    {
        var reader = new SqlTerms(sql, dialect, new SqlParameters(parameters, dialect.HasUnnumberedParameters));
        var positions = new List<Range>();
        var statements = new List<RequestStatement>();
        var offset = 0;
        foreach (var tokens in SqlTokens.Split(sql, dialect, keepsStrings: false, positions))
        {
            var terms = reader.Read(tokens, positions.GetRange(offset, tokens.Count));

            // Comments before a statement belong to it, because clients tag their statements with them.
            var start = offset == 0 ? 0 : positions[offset - 1].End.Value;
            offset += tokens.Count;
            var source = sql[start..positions[offset - 1].End].Trim().TrimStart(';').TrimStart();
            statements.Add(Read(tokens, terms) with
            {
                Source = source,
                Dialect = dialect,
                IsXa = tokens[0].Equals("XA", StringComparison.OrdinalIgnoreCase),
                ContinuesCursor = tokens[0].Equals("FETCH", StringComparison.OrdinalIgnoreCase),
                Outline = SqlOutline.Write(sql, terms),
                EmbeddedValues = ListEmbeddedValues(source, dialect),
            });
        }

        if (statements is [.., var last] && ListEmbeddedValues(sql[positions[offset - 1].End..], dialect) is [_, ..] inComment)
        {
            statements[^1] = last with { EmbeddedValues = [.. last.EmbeddedValues, .. inComment] };
        }

        return statements;
    }

    /// <summary>Reads the text from each further INSERT up to the next one, without regard to what surrounds it.</summary>
    private static List<StatementValue> ListEmbeddedValues(string source, SqlDialect dialect)
    {
        var text = RequestNames.Cut(source, MaxEmbeddedLength);
        var values = new List<StatementValue>();
        while (text.LastIndexOf("INSERT", StringComparison.OrdinalIgnoreCase) is > 0 and var start)
        {
            var (insert, positions) = (text[start..], new List<Range>());
            var tokens = SqlTokens.Split(insert, dialect, keepsStrings: false, positions).First();
            var reader = new SqlTerms(insert, dialect, new SqlParameters([], dialect.HasUnnumberedParameters));
            values.AddRange(SqlValues.List(reader.Read(tokens, positions.GetRange(0, tokens.Count))));
            text = text[..start];
        }

        return values;
    }

    private static RequestStatement Read(List<string> tokens, List<SqlTerm> terms)
    {
        var values = SqlValues.List(terms);
        if (terms is [var first, var second, ..] && first.Is("SET") && second.Is("STATEMENT"))
        {
            // MariaDB runs what follows FOR with the settings before it.
            tokens = tokens[(tokens.FindIndex(token => token.Equals("FOR", StringComparison.OrdinalIgnoreCase)) + 1)..];
            terms = terms[(terms.FindIndex(term => term.Is("FOR")) + 1)..];
        }

        var summary = tokens.Count > 0 ? SqlSummary.Of(tokens) : new SqlSummary(StatementOperation.Session, "SET");
        var statement = new RequestStatement(summary.Operation) { IsSql = true, Routine = summary.Routine, Values = values };
        if (summary.Operation == StatementOperation.Lock && terms[0].Is("ROLLBACK"))
        {
            statement = statement with { RollsBackToSavepoint = true };
        }

        if (terms is [var listen, var channel] && listen.Is("LISTEN"))
        {
            statement = statement with { Roles = StatementRoles.Subscription, Subjects = [channel.Name] };
        }

        if (summary.Operation is StatementOperation.Session or StatementOperation.Begin
            or StatementOperation.Commit or StatementOperation.Rollback)
        {
            return statement with { AreTablesComplete = true };
        }

        // In these, words such as UPDATE and FROM name events and privileges.
        if (terms is [var verb, ..] && verb.IsAny("CREATE", "ALTER", "DROP", "GRANT", "REVOKE"))
        {
            return statement;
        }

        var footprint = new SqlFootprint();
        footprint.Add(tokens, summary.Operation);
        var tables = new SqlTables(terms, summary.Operation);
        return statement with
        {
            Tables = tables.Accesses,
            AreTablesComplete = tables.IsComplete && footprint.IsComplete,
            HasOnlyQuotedStrings = tables.Accesses.Count > 0,
        };
    }
}
