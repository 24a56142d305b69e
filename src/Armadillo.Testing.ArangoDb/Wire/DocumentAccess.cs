using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>Describes the access to a document in the same way for AQL and for the document API.</summary>
internal static class DocumentAccess
{
    public const string Key = "_key";
    public const string Revision = "_rev";
    public const string Id = "_id";

    /// <summary>Returns the text of a filter that compares one attribute with a value.</summary>
    public static string WriteCondition(string attribute, string value) => $"{attribute} == '{value}'";

    /// <summary>Returns an access that selects one document by its key or its id.</summary>
    public static TableAccess WithKey(TableAccess access, string keyOrId)
    {
        var key = ToKey(keyOrId);
        return access with { Filter = WriteCondition(Key, key), Conditions = new Dictionary<string, string> { [Key] = key } };
    }

    public static string ToKey(string keyOrId) => keyOrId[(keyOrId.IndexOf('/', StringComparison.Ordinal) + 1)..];

    /// <summary>Returns an access that writes the attributes of an object. Only an insert can choose the key.</summary>
    public static TableAccess WithMembers(TableAccess access, AqlText text, Dictionary<string, TokenSpan> members)
    {
        var isInsert = access.Kind == TableAccessKind.Insert;
        var columns = members.Keys.Where(name => name is not (Revision or Id) && (name != Key || isInsert)).ToList();
        var values = new Dictionary<string, string>();
        foreach (var column in columns)
        {
            if (text.FindConstant(members[column]) is { } value)
            {
                values[column] = value;
            }
        }

        return access with { Columns = columns, Values = values, Filter = isInsert ? "" : access.Filter };
    }
}
