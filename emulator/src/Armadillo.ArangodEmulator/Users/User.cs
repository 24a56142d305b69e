using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Authentication;
using Armadillo.ArangodEmulator.Collections;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Documents;

namespace Armadillo.ArangodEmulator.Users;

/// <summary>A user with what was granted: by database, and by "database/collection"; "*" stands for all others.</summary>
internal sealed record User(string Name, string PasswordHash, bool Active, JsonObject Extra, JsonObject Databases, JsonObject Collections)
{
    public const string ReadWrite = "rw";
    public const string ReadOnly = "ro";
    public const string None = "none";

    public const string Others = "*";

    public static User Root(string passwordHash) =>
        new("root", passwordHash, true, [], new JsonObject { [Others] = ReadWrite }, new JsonObject { [$"{Others}/{Others}"] = ReadWrite });

    public IReadOnlyList<AccessToken> Tokens { get; init; } = [];

    /// <summary>A new user as a request describes it; active, and without a password when it says nothing else.</summary>
    public static User Of(string name, JsonObject body) => new User(name, RootUser.Hash(""), true, [], [], []).Changed(body);

    public User Changed(JsonObject body) => this with
    {
        PasswordHash = body["passwd"] is JsonValue v && v.TryGetValue<string>(out var password) ? RootUser.Hash(password) : PasswordHash,
        Active = CollectionProperties.Flag(body, "active", Active),
        Extra = body["extra"] is JsonObject extra ? Merged(extra) : Extra,
    };

    /// <summary>With a grant for a database or one collection of it; null takes it away.</summary>
    public User With(string database, string? level, string? collection = null)
    {
        var changed = this with { Databases = (JsonObject)Databases.DeepClone(), Collections = (JsonObject)Collections.DeepClone() };
        var (grants, key) = collection is null ? (changed.Databases, database) : (changed.Collections, $"{database}/{collection}");
        grants.Remove(key);
        if (level is not null)
        {
            grants[key] = level;
        }

        return changed;
    }

    /// <summary>rw, ro or none, by "Permission Resolution" in the manual: the database's own grant, or else the highest default.</summary>
    public string Level(string database)
    {
        if (database == Others)
        {
            return Highest(Databases[Others]);
        }

        return (string?)Databases[database] ?? Highest(Databases[Others], Databases[Database.System]);
    }

    /// <summary>The collection's own grant, or else the highest default. Grants do not apply to system collections.</summary>
    public string Level(string database, string collection) => collection switch
    {
        UserDocument.Collection when database == Database.System => None,
        "_queues" => ReadOnly,
        "_frontend" => ReadWrite,
        ['_', ..] => Level(database),
        _ => (string?)Collections[$"{database}/{collection}"] ?? Highest(
            Collections[$"{database}/{Others}"],
            Collections[$"{Others}/{Others}"],
            Databases[database],
            Databases[Others],
            Databases[Database.System]),
    };

    /// <summary>What was granted for exactly this, without what follows from other grants.</summary>
    public string Granted(string database, string? collection = null) =>
        (string?)(collection is null ? Databases[database] : Collections[$"{database}/{collection}"]) ?? "undefined";

    public JsonObject ToAnswer() => new() { ["user"] = Name, ["active"] = Active, ["extra"] = Extra.DeepClone() };

    public static User FromFile(string name, JsonObject entry) => new(
        name, (string)entry["hash"]!, (bool)entry["active"]!,
        (JsonObject)entry["extra"]!, (JsonObject)entry["databases"]!, (JsonObject)entry["collections"]!)
    {
        Tokens = [.. (entry["tokens"] as JsonArray ?? []).Select(static t => AccessToken.FromFile((JsonObject)t!))],
    };

    public JsonObject ToFile() => new()
    {
        ["hash"] = PasswordHash,
        ["active"] = Active,
        ["extra"] = Extra.DeepClone(),
        ["databases"] = Databases.DeepClone(),
        ["collections"] = Collections.DeepClone(),
        ["tokens"] = new JsonArray([.. Tokens.Select(static t => (JsonNode)t.ToFile())]),
    };

    private static string Highest(params ReadOnlySpan<JsonNode?> grants)
    {
        var highest = None;
        foreach (var grant in grants)
        {
            if ((string?)grant == ReadWrite)
            {
                return ReadWrite;
            }

            if ((string?)grant == ReadOnly)
            {
                highest = ReadOnly;
            }
        }

        return highest;
    }

    private JsonObject Merged(JsonObject extra) =>
        Extra.Count == 0 ? (JsonObject)extra.DeepClone() : MergedAttributes.Merge(Extra, extra, keepNull: true);
}
