using System.Text.Json.Nodes;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Data;

/// <summary>Tells the keys that clients write to a standalone agency from those of the agents and of this library.</summary>
internal sealed class AgencyKeys(ResetExclusions exclusions)
{
    private const string LibraryParent = "arango";

    /// <summary>Returns the replicated store. Unlike a read, a dump includes the keys that begin with a dot.</summary>
    public static async Task<JsonObject> ReadStoreAsync(IAgency agency, CancellationToken cancellationToken) =>
        (await agency.DumpAsync(cancellationToken).ConfigureAwait(false))[AgencyPath.Root]!.AsObject();

    public static string Combine(string path, string key) => path.Length == 0 ? key : $"{path}/{key}";

    public bool IsIgnored(string path) => path is ".agency" or $"{LibraryParent}/.armadillo" || exclusions.Contains(path, $"/{path}");

    /// <summary>Returns whether an object must not be deleted as a whole, because it contains an ignored key or is about to.</summary>
    public bool IsProtected(string path, JsonNode? value) => value is JsonObject members && (path == LibraryParent || members.Any(member =>
        IsIgnored(Combine(path, member.Key)) || IsProtected(Combine(path, member.Key), member.Value)));

    /// <summary>Returns the values below a path that have no members and are not ignored, as JSON.</summary>
    public IEnumerable<(string Path, string Value)> ListValues(JsonObject members, string path = "")
    {
        foreach (var (key, value) in members)
        {
            var child = Combine(path, key);
            if (IsIgnored(child))
            {
                continue;
            }

            if (value is JsonObject inner && (inner.Count > 0 || child == LibraryParent))
            {
                foreach (var entry in ListValues(inner, child))
                {
                    yield return entry;
                }
            }
            else
            {
                yield return (child, value?.ToJsonString() ?? "null");
            }
        }
    }
}
