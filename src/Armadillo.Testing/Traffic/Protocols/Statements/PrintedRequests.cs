using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Protocols;

/// <summary>
/// Makes statements for a reader that provides none. The text for reports is all there is then, so this is the only place that parses such
/// a text and guesses its language: a command with a key, a command with documents, or SQL.
/// </summary>
internal static partial class PrintedRequests
{
    public static List<RequestStatement> Read(ProtocolRequest request)
    {
        var operation = request.Kind switch
        {
            _ when request.TransactionRole == TransactionRole.Commit => StatementOperation.Commit,
            RequestKind.Session => StatementOperation.Session,
            RequestKind.Read => StatementOperation.Read,
            _ => StatementOperation.Unknown,
        };

        var whole = new RequestStatement(operation) { Values = ListParts(request.Text) };
        if (request.Footprint is { DependsOnSchema: false } keys)
        {
            return [whole with { Tables = ReadKeyCommand(request, keys) }];
        }

        // An aggregation has no footprint, because it may use further collections.
        var command = DocumentCommand().Match(request.Text);
        if (command.Success && (request.Footprint is not null || request.Kind == RequestKind.Read))
        {
            return [whole with { Tables = [ReadDocumentCommand(request, command)] }];
        }

        return [ReadSql(request, whole)];
    }

    /// <summary>Nothing says which words are values, so all of them count when two requests are compared.</summary>
    private static List<StatementValue> ListParts(string text)
    {
        var ids = ScalarMember().Matches(text).Select(member => member.Groups["value"].Value)
            .Where(value => value.StartsWith("ObjectId(", StringComparison.Ordinal));
        var parts = text.Split('\'').Select(part => new StatementValue(part));
        return [.. parts, .. ids.Select(id => new StatementValue(id) { IsRecordId = true })];
    }

    private static RequestStatement ReadSql(ProtocolRequest request, RequestStatement whole)
    {
        var hasBackticks = request.Text.Contains('`', StringComparison.Ordinal) && !request.Text.Contains('"', StringComparison.Ordinal);
        var dialect = hasBackticks ? SqlDialect.Backticks : SqlDialect.DollarQuotes;
        var statements = SqlStatements.Read(request.Text, isTruncated: false, dialect, parameters: []);
        var tables = statements.SelectMany(statement => statement.Tables).ToList();
        var words = request.Name.Split(' ');
        if (tables.Count == 0 && words[0] is not ("COMMIT" or "SELECT" or "CALL"))
        {
            return whole;
        }

        return whole with
        {
            IsSql = request.Footprint is not null || words[0] is "COMMIT" or "SELECT" or "CALL",
            Tables = request.Footprint is null ? [] : tables,
            Values = [.. whole.Values, .. statements.SelectMany(statement => statement.Values)],
            HasOnlyQuotedStrings = tables.Count > 0,
            Routine = words is ["SELECT" or "CALL", var routine] ? routine : null,
            Outline = string.Join("; ", statements.Select(statement => statement.Outline)),
        };
    }

    private static List<TableAccess> ReadKeyCommand(ProtocolRequest request, RequestFootprint footprint)
    {
        if (footprint.Reads is not [var group] || request.Text.Split(' ', 3) is not [var command, var key, .. var rest])
        {
            return [];
        }

        var access = new TableAccess(TableAccessKind.OtherWrite, group) { Filter = key };
        if (footprint.IsComplete)
        {
            access = access with { Conditions = new Dictionary<string, string> { [TableAccess.KeyColumn] = key } };
        }

        if (request.Kind == RequestKind.Read)
        {
            return [access with { Kind = TableAccessKind.Read }];
        }

        access = access with { Columns = [TableAccess.ValueColumn] };
        if (footprint.OnlyDeletes)
        {
            return [access with { Kind = TableAccessKind.Delete }];
        }

        if (command.ToUpperInvariant() is "SET" or "SETEX" or "PSETEX" or "HSET" or "HMSET" && rest is [var value])
        {
            var values = new Dictionary<string, string> { [TableAccess.ValueColumn] = value };
            return [access with { Kind = TableAccessKind.Overwrite, Values = values }];
        }

        return [access];
    }

    private static TableAccess ReadDocumentCommand(ProtocolRequest request, Match command)
    {
        var kind = command.Groups["verb"].Value switch
        {
            "insert" => TableAccessKind.Insert,
            "update" or "findAndModify" => TableAccessKind.Update,
            "delete" => TableAccessKind.Delete,
            _ when request.Kind == RequestKind.Read => TableAccessKind.Read,
            _ => TableAccessKind.OtherWrite,
        };
        var access = new TableAccess(kind, command.Groups["collection"].Value) { Filter = "" };
        var documents = request.Text[command.Length..];
        if (kind == TableAccessKind.Insert)
        {
            return WithMembers(access, documents, documents);
        }

        var filter = FirstDocument().Match(documents).Value;
        access = access with { Filter = filter, HasFurtherCondition = true };
        if (!filter.Contains("\"$", StringComparison.Ordinal))
        {
            var conditions = ListScalars(filter);
            access = access with { Conditions = conditions, HasFurtherCondition = conditions.Count > 1 };
        }

        if (kind != TableAccessKind.Update)
        {
            return access;
        }

        // Without an operator, the change replaces the whole document.
        var change = documents[filter.Length..];
        return WithMembers(access, change, change.Contains("\"$", StringComparison.Ordinal) ? SetOperator().Match(change).Value : change);
    }

    private static TableAccess WithMembers(TableAccess access, string written, string assigned) =>
        access with { Columns = [.. ListScalars(written).Keys], Values = ListScalars(assigned) };

    private static Dictionary<string, string> ListScalars(string document)
    {
        var members = new Dictionary<string, string>();
        foreach (Match member in ScalarMember().Matches(document))
        {
            members[member.Groups["name"].Value] = member.Groups["value"].Value;
        }

        return members;
    }

    [GeneratedRegex(@"\A(?<verb>[a-z][A-Za-z]+) (?<collection>[^\s{]+) (?=[{\[])", RegexOptions.ExplicitCapture)]
    private static partial Regex DocumentCommand();

    [GeneratedRegex(@"\A\{(?>""([^""\\]|\\.)*""|[^{}""]+|(?<open>\{)|(?<-open>\}))*(?(open)(?!))\}", RegexOptions.ExplicitCapture)]
    private static partial Regex FirstDocument();

    [GeneratedRegex(@"""\$set"" : \{[^}]*")]
    private static partial Regex SetOperator();

    [GeneratedRegex(@"""(?<name>[\w.]+)"" : (?<value>""([^""\\]|\\.)*""|\w+\([^)]*\)|[\w.-]+)", RegexOptions.ExplicitCapture)]
    private static partial Regex ScalarMember();
}
