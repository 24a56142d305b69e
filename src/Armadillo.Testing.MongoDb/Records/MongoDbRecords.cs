using Armadillo.Testing.Kits;
using Armadillo.Testing.MongoDb.Baselines;
using Armadillo.Testing.Records;
using MongoDB.Bson;
using MongoDB.Bson.IO;

namespace Armadillo.Testing.MongoDb.Records;

/// <summary>Reads the documents of the clients' collections from the primary.</summary>
internal sealed class MongoDbRecords(MongoDbServer server) : RecordReader
{
    private static readonly JsonWriterSettings _json = new() { OutputMode = JsonOutputMode.RelaxedExtendedJson };

    public override async Task ReadAsync(RecordSet records, CancellationToken cancellationToken)
    {
        using var primary = await server.ConnectToPrimaryAsync(cancellationToken).ConfigureAwait(false);
        var catalog = await Catalog.ReadAsync(primary, server.Exclusions, withIndexes: false, cancellationToken).ConfigureAwait(false);
        if (!server.Exclusions.IsEmpty)
        {
            var all = await Catalog.ReadAsync(primary, new ResetExclusions([]), withIndexes: false, cancellationToken)
                .ConfigureAwait(false);
            foreach (var name in all.Collections.Keys.Except(catalog.Collections.Keys).Where(name => records.Wants(name.Name)))
            {
                records.AddExcluded(name.Name);
            }
        }

        foreach (var (name, _) in catalog.Collections.Where(
            entry => !entry.Key.IsSystem && !entry.Value.IsView && records.Wants(entry.Key.Name)))
        {
            var find = new BsonDocument { { "find", name.Name }, { "limit", RecordTable.MaxRecords + 1 } };
            var table = records.GetTable(name.Name, name.ToString());
            table.KeyFields = ["_id", "_id.$oid", "_id.$binary.base64"];
            foreach (var document in await primary.ReadAsync(name.Database, find, cancellationToken).ConfigureAwait(false))
            {
                // An update appends new fields, so their order only shows which update came first.
                table.Add(new BsonDocument(document.OrderBy(field => field.Name, StringComparer.Ordinal)).ToJson(_json));
            }
        }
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
}
