using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>Finds out what a request does to which table. It reads SQL, commands with documents, and commands with a key.</summary>
internal static partial class RequestUses
{
    public static List<TableUse> List(WireRequest request)
    {
        if (request.IsOutgoing)
        {
            // An acknowledgement carries nothing.
            return request.Content is null ? [] : [new TableUse(UseKind.Other, request.Pattern.Server)];
        }

        if (request.IsUnreadable)
        {
            return [];
        }

        if (request.Footprint is { DependsOnSchema: false } keys)
        {
            return ReadKeyCommand(request, keys);
        }

        // An aggregation has no footprint, because it may use further collections.
        var command = DocumentCommand().Match(request.Text);
        if (command.Success && (request.Footprint is not null || request.Kind == RequestKind.Read))
        {
            return [ReadDocumentCommand(request, command)];
        }

        return request.Footprint is null ? [] : SqlUses.Read(request.Text);
    }

    private static List<TableUse> ReadKeyCommand(WireRequest request, RequestFootprint footprint)
    {
        if (footprint.Reads is not [var group] || request.Text.Split(' ', 3) is not [var command, var key, .. var rest])
        {
            return [];
        }

        var use = new TableUse(UseKind.Other, group) { Filter = key };
        if (footprint.IsComplete)
        {
            use = use with { Conditions = new Dictionary<string, string> { [TableUse.KeyColumn] = key } };
        }

        if (request.Kind == RequestKind.Read)
        {
            return [use with { Kind = UseKind.Read }];
        }

        use = use with { Columns = [TableUse.ValueColumn] };
        if (footprint.OnlyDeletes)
        {
            return [use with { Kind = UseKind.Delete }];
        }

        if (command.ToUpperInvariant() is "SET" or "SETEX" or "PSETEX" or "HSET" or "HMSET" && rest is [var value])
        {
            return [use with { Kind = UseKind.Overwrite, Values = new Dictionary<string, string> { [TableUse.ValueColumn] = value } }];
        }

        return [use];
    }

    private static TableUse ReadDocumentCommand(WireRequest request, Match command)
    {
        var kind = command.Groups["verb"].Value switch
        {
            "insert" => UseKind.Insert,
            "update" or "findAndModify" => UseKind.Update,
            "delete" => UseKind.Delete,
            _ when request.Kind == RequestKind.Read => UseKind.Read,
            _ => UseKind.Other,
        };
        var use = new TableUse(kind, command.Groups["collection"].Value);
        var documents = request.Text[command.Length..];
        if (kind == UseKind.Insert)
        {
            return WithMembers(use, documents, documents);
        }

        var filter = FirstDocument().Match(documents).Value;
        use = use with { Filter = filter, HasFurtherCondition = true };
        if (!filter.Contains("\"$", StringComparison.Ordinal))
        {
            var conditions = ListScalars(filter);
            use = use with { Conditions = conditions, HasFurtherCondition = conditions.Count > 1 };
        }

        if (kind != UseKind.Update)
        {
            return use;
        }

        // Without an operator, the change replaces the whole document.
        var change = documents[filter.Length..];
        return WithMembers(use, change, change.Contains("\"$", StringComparison.Ordinal) ? SetOperator().Match(change).Value : change);
    }

    private static TableUse WithMembers(TableUse use, string written, string assigned) =>
        use with { Columns = [.. ListScalars(written).Keys], Values = ListScalars(assigned) };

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
