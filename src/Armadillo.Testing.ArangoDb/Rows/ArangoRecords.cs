using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.ArangoDb.Records;

/// <summary>Reads the documents of a single server or a cluster. A query may write to any collection, so all are read.</summary>
/// <param name="topology">The servers.</param>
/// <param name="server">The one to which clients connect.</param>
/// <param name="isolated">The only database to read; null for all.</param>
internal sealed class ArangoRecords(ArangoTopology topology, ArangoServer server, TestDatabase? isolated = null) : RecordReader
{
    private const string PasswordVariable = "ARANGO_PASSWORD";

    private static readonly ResetExclusions _nothing = new([]);

    public override int HighestLimit => int.MaxValue;

    public override bool StartsEmpty => topology.Spec.Migrations.Count == 0;

    public override string? ResetGap => topology.Spec.ResetData || isolated is not null
        ? null
        : $"changed documents of collections that outlive the test are shown only with {nameof(ArangoSpec.ResetData)} = true";

    public override IEnumerable<Range> FindRevisions(string text) => Revisions.Find(text, TimeProvider.System.GetUtcNow());

    /// <summary>ArangoDB's tools replace <c>@NAME@</c> in the value of an option with that environment variable.</summary>
    public override ConnectCommand GetConnectCommand()
    {
        var login = topology.Spec.GetLogin(topology.Topology.Workspace.Directory);
        var password = isolated?.Password ?? login.Password;
        string[] arguments =
        [
            "--server.endpoint", $"{(server.Endpoint.Scheme == Uri.UriSchemeHttps ? "ssl" : "tcp")}://{server.Endpoint.Authority}",
            "--server.database", isolated?.Name ?? login.Database,
            "--server.username", isolated?.User ?? login.User,
            "--server.password", password.Length == 0 ? "" : $"@{PasswordVariable}@",
        ];
        return new ConnectCommand("arangosh", arguments) { Password = (PasswordVariable, password) };
    }

    public override async Task ReadAsync(RecordSet records, CancellationToken cancellationToken)
    {
        var databases = isolated is null
            ? await DatabaseClient.ListAsync(server, cancellationToken).ConfigureAwait(false)
            : [new DatabaseClient(server, isolated.Name)];
        foreach (var database in databases)
        {
            var collections = await database.ListCollectionsAsync(cancellationToken).ConfigureAwait(false);
            foreach (var collection in collections.Where(name => database.IsTracked(name, _nothing) && records.Wants(name)))
            {
                if (database.IsTracked(collection, topology.Exclusions))
                {
                    await ReadCollectionAsync(database, collection, records, cancellationToken).ConfigureAwait(false);
                }
                else
                {
                    records.AddExcluded(collection);
                }
            }
        }
    }

    private async Task ReadCollectionAsync(DatabaseClient database, string collection, RecordSet records, CancellationToken token)
    {
        var table = records.GetTable(collection, isolated is null ? database.Qualify(collection) : collection);
        table.KeyFields = ["_id"];
        table.KeyPrefix = $"{collection}/";
        var parameters = new JsonObject { ["@c"] = collection, ["limit"] = records.MaxRecords + 1 };
        var documents = await server.GetDirectRequests(database.Name).QueryAsync("FOR d IN @@c LIMIT @limit RETURN d", parameters, token)
            .ConfigureAwait(false);
        foreach (var document in documents.OfType<JsonObject>())
        {
            // The order of attributes is unspecified. An edge refers to the _id, which contains the key.
            var attributes = document.Where(member => member.Key is not ("_rev" or "_key"))
                .OrderBy(member => member.Key, StringComparer.Ordinal)
                .Select(member => KeyValuePair.Create(member.Key, member.Value?.DeepClone()));
            table.Add(new JsonObject(attributes).ToJsonString());
        }
    }
}
