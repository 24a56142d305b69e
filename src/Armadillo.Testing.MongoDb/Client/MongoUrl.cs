namespace Armadillo.Testing.MongoDb.Protocol;

/// <summary>Writes connection strings.</summary>
internal static class MongoUrl
{
    public static string Format(IReadOnlyList<string> addresses, string database) =>
        $"mongodb://{string.Join(',', addresses)}/{Uri.EscapeDataString(database)}?"
        + (addresses.Count == 1 ? "directConnection=true" : $"replicaSet={ReplicaSet.Name}");

    public static string WithDatabase(string url, string database) =>
        $"{url[..url.LastIndexOf('/')]}/{Uri.EscapeDataString(database)}{url[url.LastIndexOf('?')..]}";
}
