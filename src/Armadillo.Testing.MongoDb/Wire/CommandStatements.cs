using System.Globalization;
using Armadillo.Testing.Protocols;
using MongoDB.Bson;
using MongoDB.Bson.IO;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>Reads a command into statements: one for each update or deletion of a batch, and otherwise one.</summary>
internal static class CommandStatements
{
    private static readonly JsonWriterSettings _json = new() { OutputMode = JsonOutputMode.Shell };

    /// <param name="name">The name of the command.</param>
    /// <param name="collection">The collection that it names; null for none.</param>
    /// <param name="kind">What it does.</param>
    /// <param name="sections">The sections of its message; null when they were not kept.</param>
    public static List<RequestStatement> Read(string name, string? collection, RequestKind kind, byte[]? sections)
    {
        var command = sections is null ? null : CommandSections.Read(sections, maxDocuments: int.MaxValue);
        var accessKind = GetAccessKind(name, kind, command);
        var statement = new RequestStatement(GetOperation(name, kind, accessKind))
        {
            Shape = $"{name} {RequestNames.Generalize(collection ?? "")}".TrimEnd(),
            ContinuesCursor = name == "getMore",
        };
        if (accessKind is { } known && collection is not null)
        {
            // An aggregation may use further collections.
            statement = statement with { Tables = [new TableAccess(known, collection)], AreTablesComplete = name != "aggregate" };
        }

        if (command is null || kind == RequestKind.Session)
        {
            return [name == "ping" ? statement with { Roles = StatementRoles.Ping } : statement];
        }

        if (command.GetValue(name == "delete" ? "deletes" : "updates", null) is BsonArray { Count: > 0 } batch)
        {
            return [.. batch.OfType<BsonDocument>().Select(item => Read(statement, name, [.. CommandText.ListParts(item)]))];
        }

        var documents = command.GetValue("documents", null) as BsonArray ?? [];
        var inserted = documents.Select(document => new BsonElement("document", document));
        List<BsonElement> parts = [.. CommandText.ListParts(command.Skip(1)), .. inserted];
        statement = Read(statement, name, parts) with { Shape = CommandShapes.WriteDetailed(statement.Shape, parts, command) };
        if (name == "aggregate")
        {
            var source = accessKind is null && collection is not null
                ? [new TableAccess(TableAccessKind.Read, collection)]
                : statement.Tables;
            statement = statement with { Tables = [.. source, .. PipelineCollections.List(command.GetValue("pipeline", null))] };
        }

        return [statement];
    }

    private static TableAccessKind? GetAccessKind(string name, RequestKind kind, BsonDocument? command) => name switch
    {
        "insert" => TableAccessKind.Insert,
        "findAndModify" when command?.GetValue("remove", false).ToBoolean() == true => TableAccessKind.Delete,
        "update" or "findAndModify" => TableAccessKind.Update,
        "delete" => TableAccessKind.Delete,
        "find" or "count" or "distinct" or "aggregate" when kind == RequestKind.Read => TableAccessKind.Read,
        _ => null,
    };

    private static StatementOperation GetOperation(string name, RequestKind kind, TableAccessKind? access) => (name, kind) switch
    {
        ("commitTransaction", _) => StatementOperation.Commit,
        ("abortTransaction", _) => StatementOperation.Rollback,
        (_, RequestKind.Session) => StatementOperation.Session,
        (_, RequestKind.Read) => StatementOperation.Read,
        _ => access is null ? StatementOperation.Unknown : StatementOperation.Write,
    };

    private static RequestStatement Read(RequestStatement statement, string name, List<BsonElement> parts)
    {
        var values = new List<StatementValue>();
        parts.ForEach(part => AddValues(values, "", part.Value));
        return statement with
        {
            Source = string.Join(' ', parts.Select(part => part.Value.ToJson(_json)).Prepend(name)),
            Shape = CommandShapes.Write(statement.Shape, parts),
            Tables = [.. statement.Tables.Select(access => WithDetails(access, parts))],
            Values = values,
        };
    }

    private static TableAccess WithDetails(TableAccess access, List<BsonElement> parts)
    {
        if (access.Kind == TableAccessKind.Insert)
        {
            access = access with { Filter = "" };
            return parts is [{ Value: BsonDocument only }] ? WithChange(access, only) : access;
        }

        var filter = parts.Find(part => part.Name is "filter" or "query" or "q").Value as BsonDocument;
        if (parts.Find(part => part.Name == "pipeline").Value is BsonArray and [BsonDocument firstStage, ..])
        {
            filter = firstStage.GetValue("$match", null) as BsonDocument;
        }

        access = WithFilter(access, filter ?? []);
        return parts.Find(part => part.Name is "update" or "u").Value switch
        {
            BsonDocument change => WithChange(access, change),
            BsonArray stages => WithPipeline(access, stages),
            _ => access,
        };
    }

    /// <summary>In a pipeline, the server computes a value that has an operator or the path of a field.</summary>
    private static TableAccess WithPipeline(TableAccess access, BsonArray stages)
    {
        var fields = stages.OfType<BsonDocument>().SelectMany(stage => stage).Where(stage => stage.Name is "$set" or "$addFields")
            .Select(stage => stage.Value).OfType<BsonDocument>().SelectMany(change => Flatten("", change)).ToList();
        var values = fields.GroupBy(field => field.Name).Select(group => group.Last())
            .Where(field => field.Value is not (BsonDocument or BsonArray or BsonString { Value: ['$', ..] }));
        return access with
        {
            Columns = [.. fields.Select(field => field.Name).Distinct()],
            Values = values.ToDictionary(field => field.Name, field => ToText(field.Value)),
        };
    }

    private static TableAccess WithFilter(TableAccess access, BsonDocument filter)
    {
        var terms = filter.SelectMany(field => field is { Name: "$and", Value: BsonArray all }
            ? all.OfType<BsonDocument>().SelectMany(term => term)
            : [field]).ToList();
        var conditions = new Dictionary<string, string>();
        foreach (var term in terms.Where(term => !IsOperator(term)))
        {
            var value = term.Value is BsonDocument { ElementCount: 1 } comparison ? comparison.GetValue("$eq", comparison) : term.Value;
            if (!value.IsBsonRegularExpression && !(value is BsonDocument document && document.Any(IsOperator)))
            {
                conditions[term.Name] = ToText(value);
            }
        }

        return access with
        {
            Filter = terms.Count == 0 ? "" : filter.ToJson(_json),
            Conditions = conditions,
            HasFurtherCondition = terms.Count > Math.Min(1, conditions.Count),
        };
    }

    /// <summary>Without an operator, a change replaces the whole document. Only <c>$set</c> stores what the client has decided.</summary>
    private static TableAccess WithChange(TableAccess access, BsonDocument change)
    {
        var columns = new List<string>();
        var values = new Dictionary<string, string>();
        foreach (var operation in change.Any(IsOperator) ? change.Elements : [new BsonElement("$set", change)])
        {
            foreach (var field in operation.Value is BsonDocument fields ? Flatten("", fields) : [])
            {
                columns.Add(field.Name);
                if (operation.Name == "$set")
                {
                    values[field.Name] = ToText(field.Value);
                }
            }
        }

        return access with { Columns = columns, Values = values };
    }

    /// <summary>Returns the fields of nested documents by their paths.</summary>
    private static IEnumerable<BsonElement> Flatten(string prefix, BsonDocument document) => document.SelectMany(field =>
        field is { Name: not "_id", Value: BsonDocument { ElementCount: > 0 } nested } && !nested.Any(IsOperator)
            ? Flatten($"{prefix}{field.Name}.", nested)
            : [new BsonElement(prefix + field.Name, field.Value)]);

    private static bool IsOperator(BsonElement field) => field.Name.StartsWith('$');

    private static void AddValues(List<StatementValue> values, string name, BsonValue value)
    {
        if (value is BsonDocument document)
        {
            foreach (var field in document)
            {
                AddValues(values, IsOperator(field) ? name : field.Name, field.Value);
            }
        }
        else if (value is BsonArray array)
        {
            foreach (var item in array)
            {
                AddValues(values, name, item);
            }
        }
        else
        {
            values.Add(new StatementValue(ToText(value)) { Name = name, IsString = value.IsString, IsRecordId = value.IsObjectId });
        }
    }

    /// <summary>The server compares numbers whatever their types are.</summary>
    private static string ToText(BsonValue value) => value switch
    {
        BsonString or BsonObjectId or BsonDecimal128 => value.ToString()!,
        BsonInt32 or BsonInt64 => value.ToInt64().ToString(CultureInfo.InvariantCulture),
        BsonDouble number => number.Value.ToString(CultureInfo.InvariantCulture),
        _ => value.ToJson(_json),
    };
}
