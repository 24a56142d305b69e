namespace Armadillo.Testing.MongoDb.Protocol;

/// <summary>Writes connection strings.</summary>
internal static class MongoUrl
{
    public const string User = "root";

    /// <param name="addresses">The members.</param>
    /// <param name="database">The default database of clients.</param>
    /// <param name="password">The password of <see cref="User"/>; null without authentication.</param>
    public static string Format(IReadOnlyList<string> addresses, string database, string? password)
    {
        var login = password is null ? "" : $"{User}:{Uri.EscapeDataString(password)}@";
        var topology = addresses.Count == 1 ? "directConnection=true" : $"replicaSet={ReplicaSet.Name}";
        var source = password is null ? "" : $"&authSource={MongoConnection.Admin}";
        return $"mongodb://{login}{string.Join(',', addresses)}/{Uri.EscapeDataString(database)}?{topology}{source}";
    }
}
