using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.ArangoDb.Http;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>
/// The graphs, views or analyzers of one database at the baseline. A changed one is removed and created again, and the next pass checks
/// the result.
/// </summary>
/// <param name="database">Their database.</param>
/// <param name="kind">What messages call one of them.</param>
/// <param name="route">Their path below <c>/_api</c>.</param>
internal abstract class StoredDefinitions(DatabaseClient database, string kind, string route)
{
    protected DatabaseClient Database => database;

    /// <summary>The definitions of the baseline by name.</summary>
    protected Dictionary<string, JsonObject> Definitions { get; private set; } = [];

    public async Task CaptureAsync(CancellationToken cancellationToken) =>
        Definitions = await ReadAsync(cancellationToken).ConfigureAwait(false);

    /// <summary>Returns the current definitions by name, without what the server generates.</summary>
    protected abstract Task<Dictionary<string, JsonObject>> ReadAsync(CancellationToken cancellationToken);

    protected string Describe(string name) => $"{kind} {database.Qualify(name)}";

    /// <summary>Removes those that are not in the baseline, unless an application may remember them.</summary>
    protected async Task RemoveNewAsync(IEnumerable<string> current, ResetPass pass, CancellationToken cancellationToken)
    {
        foreach (var name in current.Except(Definitions.Keys))
        {
            if (pass.KeepsNewObjects)
            {
                pass.KeptObjects.Enqueue(Describe(name));
            }
            else
            {
                await RemoveAsync(name, pass, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    protected Task RemoveAsync(string name, ResetPass pass, CancellationToken cancellationToken) =>
        pass.ChangeAsync(Describe(name), database.DeleteAsync(ApiRoute.Of(route, name), cancellationToken));

    protected Task CreateAsync(string name, JsonObject body, ResetPass pass, CancellationToken cancellationToken) =>
        pass.ChangeAsync(Describe(name), database.SendAsync(HttpMethod.Post, route, body, cancellationToken));
}
