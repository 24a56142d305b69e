using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>A request that reads or writes documents of the collection in its address.</summary>
/// <param name="call">The request.</param>
/// <param name="kind">What it does.</param>
/// <param name="collection">The collection.</param>
/// <param name="key">The key in the address; null for none.</param>
internal sealed class DocumentCall(ApiCall call, TableAccessKind kind, string collection, string? key)
{
    /// <returns>Null for any other request.</returns>
    public static DocumentCall? Find(ApiCall call)
    {
        TableAccessKind? kind = call.Method switch
        {
            "GET" or "HEAD" => TableAccessKind.Read,
            "PUT" when call.Route is ["document", _] && call.IsOn("onlyget") == true => TableAccessKind.Read,
            "POST" => TableAccessKind.Insert,
            "PUT" or "PATCH" => TableAccessKind.Update,
            "DELETE" => TableAccessKind.Delete,
            _ => null,
        };
        return (kind, call.Route) switch
        {
            ({ } known, ["document", var name]) => new(call, known, name, key: null),
            ({ } known, ["document", var name, var id]) => new(call, known, name, id),
            (TableAccessKind.Insert, ["document"]) when call.Options["collection"] is { Length: > 0 } name =>
                new(call, TableAccessKind.Insert, name, key: null),
            (TableAccessKind.Insert, ["gharial", _, "vertex" or "edge", var name]) => new(call, TableAccessKind.Insert, name, key: null),
            ({ } known and not TableAccessKind.Insert, ["gharial", _, "vertex" or "edge", var name, var id]) => new(call, known, name, id),
            (TableAccessKind.Read, ["collection", var name, "count"]) => new(call, TableAccessKind.Read, name, key: null),
            (TableAccessKind.Update, ["collection", var name, "truncate"]) => new(call, TableAccessKind.Delete, name, key: null),
            (TableAccessKind.Insert, ["import"]) when call.Options["collection"] is { Length: > 0 } name =>
                new(call, TableAccessKind.OtherWrite, name, key: null),
            _ => null,
        };
    }

    /// <summary>Returns the statement as far as the address shows it.</summary>
    public RequestStatement ReadOutline()
    {
        var access = new TableAccess(kind, collection) { Filter = call.Route[0] == "collection" ? "" : null };
        return new RequestStatement(kind == TableAccessKind.Read ? StatementOperation.Read : StatementOperation.Write)
        {
            Source = call.Text,
            Shape = key is null ? null : GetShapeWithKey(),
            Tables = [key is null ? access : DocumentAccess.WithKey(access, key)],

            // A graph also checks and removes the elements that one refers to, and a number is the id of a collection.
            AreTablesComplete = call.Route[0] != "gharial" && !collection.All(char.IsAsciiDigit),
            Values = key is null ? [] : [new StatementValue(key) { Name = DocumentAccess.Key, IsString = true }],
        };
    }

    /// <summary>Returns a statement for each document.</summary>
    public IReadOnlyList<RequestStatement> Read()
    {
        var outline = ReadOutline();
        if (call.Route[0] is "collection" or "import" || (key is not null && kind is TableAccessKind.Read or TableAccessKind.Delete))
        {
            return [outline with { Tables = [WithRevisionCheck(outline.Tables[0], hasRevision: false)] }];
        }

        // JSON is a part of AQL.
        var body = new AqlText(AqlLexer.Read(call.Body.AsSpan().TrimStart() is ['{' or '[', ..] ? call.Body! : ""));
        var documents = body[0].Is("[") ? body.ListItems(0) : [new TokenSpan(0, body.Count)];
        return [.. documents.Select(document => Read(outline, body, document)).DefaultIfEmpty(outline)];
    }

    private RequestStatement Read(RequestStatement outline, AqlText body, TokenSpan document)
    {
        var access = outline.Tables[0];
        var members = body.ListMembers(document);
        var ownKey = members.TryGetValue(DocumentAccess.Key, out var member) ? member : document;
        if (key is null && body.FindString(ownKey) is { } found && (kind != TableAccessKind.Insert || Overwrites()))
        {
            access = DocumentAccess.WithKey(access, found) with { Kind = kind == TableAccessKind.Insert ? TableAccessKind.Update : kind };
        }

        if (access.Kind is TableAccessKind.Insert or TableAccessKind.Update)
        {
            access = DocumentAccess.WithMembers(access, body, members);
        }

        access = WithRevisionCheck(access, hasRevision: members.ContainsKey(DocumentAccess.Revision));
        return outline with { Tables = [access], Values = [.. outline.Values, .. body.ListValues(document)] };
    }

    private string GetShapeWithKey()
    {
        var database = call.Path.StartsWith("/_db/", StringComparison.Ordinal) ? "/_db/*" : "";
        return $"{call.Method} {database}/_api/{string.Join('/', call.Route[..^1].Select(RequestNames.Generalize))}/*";
    }

    private bool Overwrites() => call.Options["overwriteMode"] is { } mode ? mode is "update" or "replace" : call.IsOn("overwrite") == true;

    private TableAccess WithRevisionCheck(TableAccess access, bool hasRevision)
    {
        var checks = call.FindHeader("If-Match") is not null || (hasRevision && call.IsOn("ignoreRevs") == false);
        return access with { HasFurtherCondition = checks };
    }
}
