using Armadillo.Testing.Kits;
using Armadillo.Testing.MongoDb.Baselines;
using Armadillo.Testing.MongoDb.Protocol;
using Armadillo.Testing.Records;
using MongoDB.Bson;
using MongoDB.Bson.IO;

namespace Armadillo.Testing.MongoDb.Records;

/// <summary>Reads the documents of the clients' collections from the primary.</summary>
internal sealed class MongoDbRecords(MongoDbServer server) : RecordReader
{
    private static readonly JsonWriterSettings _json = new() { OutputMode = JsonOutputMode.RelaxedExtendedJson };

    public override int HighestLimit => int.MaxValue;

    /// <summary>Returns the names of the collections and views in some databases, or else in all.</summary>
    public static async Task<IEnumerable<string>> ListNamesAsync(
        MongoDbServer server, IReadOnlyCollection<string> databases, CancellationToken cancellationToken)
    {
        using var primary = await server.ConnectToPrimaryAsync(cancellationToken).ConfigureAwait(false);
        var catalog = await Catalog.ReadAsync(primary, new ResetExclusions([]), withIndexes: false, cancellationToken)
            .ConfigureAwait(false);
        return catalog.Collections.Keys.Where(name => databases.Count == 0 || databases.Contains(name.Database)).Select(name => name.Name);
    }

    /// <summary>The shell has no environment variable for a password, but its scripts can read any.</summary>
    public override ConnectCommand GetConnectCommand()
    {
        var url = server.OwnerConnectionString;
        return server.Instance.Access.ContainsKey("password")
            ? new("mongosh", ["--nodb", "--shell", "--eval", "db = connect(process.env.MONGODB_URL)"]) { Password = ("MONGODB_URL", url) }
            : new("mongosh", [url]);
    }

    public override async Task ReadAsync(RecordSet records, CancellationToken cancellationToken)
    {
        using var primary = await server.ConnectToPrimaryAsync(cancellationToken).ConfigureAwait(false);
        var catalog = await Catalog.ReadAsync(primary, server.Exclusions, withIndexes: false, cancellationToken).ConfigureAwait(false);
        if (!server.Exclusions.IsEmpty)
        {
            var all = await Catalog.ReadAsync(primary, new ResetExclusions([]), withIndexes: false, cancellationToken)
                .ConfigureAwait(false);
            foreach (var name in all.Collections.Keys.Except(catalog.Collections.Keys).Where(IsWanted))
            {
                records.AddExcluded(name.Name);
            }
        }

        foreach (var (name, _) in catalog.Collections.Where(entry => !entry.Key.IsSystem && !entry.Value.IsView && IsWanted(entry.Key)))
        {
            var find = new BsonDocument { { "find", name.Name }, { "limit", records.MaxRecords + 1 } };
            var table = records.GetTable(name.Name, name.ToString());
            table.KeyFields = ["_id", "_id.$oid", "_id.$binary.base64"];
            foreach (var document in await primary.ReadAsync(name.Database, find, cancellationToken).ConfigureAwait(false))
            {
                // An update appends new fields, so their order only shows which update came first.
                var sorted = new BsonDocument(document.OrderBy(field => field.Name, StringComparer.Ordinal));

                // The Ignore patterns of sweeps name the fields of extended JSON, so only the report of a failed test differs.
                table.Add((records.IsComparedAcrossReset ? FormatGuids(sorted) : sorted).ToJson(_json));
            }
        }

        bool IsWanted(CollectionName name) => records.Wants(name.Name);
    }

    public override async Task<TableGraph?> ReadSchemaAsync(CancellationToken cancellationToken)
    {
        using var primary = await server.ConnectToPrimaryAsync(cancellationToken).ConfigureAwait(false);
        var catalog = await Catalog.ReadAsync(primary, server.Exclusions, withIndexes: false, cancellationToken).ConfigureAwait(false);
        var graph = new TableGraph();
        foreach (var (name, state) in catalog.Collections)
        {
            graph.AddTable(name.Name, isPlain: !state.IsView);
        }

        return graph;
    }

    /// <summary>The legacy subtype does not say its byte order, so it is read as the C# driver writes it.</summary>
    private static BsonValue FormatGuids(BsonValue value) => value switch
    {
        BsonBinaryData { SubType: BsonBinarySubType.UuidStandard or BsonBinarySubType.UuidLegacy, Bytes.Length: 16 } binary =>
            new BsonString(new Guid(binary.Bytes, bigEndian: binary.SubType == BsonBinarySubType.UuidStandard).ToString()),
        BsonDocument document => new BsonDocument { AllowDuplicateNames = true }
            .AddRange(document.Select(field => new BsonElement(field.Name, FormatGuids(field.Value)))),
        BsonArray array => new BsonArray(array.Select(FormatGuids)),
        _ => value,
    };
}
