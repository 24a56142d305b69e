using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.ArangoDb.Records;

/// <summary>Reads the documents of a single server or a cluster. A query may write to any collection, so all are read.</summary>
internal sealed class ArangoRecords(ArangoServer server, ResetExclusions exclusions) : RecordReader
{
    private static readonly ResetExclusions _nothing = new([]);

    public override IEnumerable<Range> FindRevisions(string text) => Revisions.Find(text, TimeProvider.System.GetUtcNow());

    public override async Task ReadAsync(RecordSet records, CancellationToken cancellationToken)
    {
        foreach (var database in await DatabaseClient.ListAsync(server, cancellationToken).ConfigureAwait(false))
        {
            var collections = await database.ListCollectionsAsync(cancellationToken).ConfigureAwait(false);
            foreach (var collection in collections.Where(name => database.IsTracked(name, _nothing) && records.Wants(name)))
            {
                if (!database.IsTracked(collection, exclusions))
                {
                    records.AddExcluded(collection);
                    continue;
                }

                var table = records.GetTable(collection, database.Qualify(collection));
                table.KeyFields = ["_id"];
                table.KeyPrefix = $"{collection}/";
                foreach (var document in await database.ReadDocumentsAsync(collection, cancellationToken).ConfigureAwait(false))
                {
                    // The order of attributes is unspecified. An edge refers to the _id, which contains the key.
                    var attributes = document.Where(member => member.Key is not ("_rev" or "_key"))
                        .OrderBy(member => member.Key, StringComparer.Ordinal)
                        .Select(member => KeyValuePair.Create(member.Key, member.Value?.DeepClone()));
                    table.Add(new JsonObject(attributes).ToJsonString());
                }
            }
        }
    }
}
