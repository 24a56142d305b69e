namespace Armadillo.Testing.MongoDb.Protocol;

/// <summary>A user, its password, and the database that defines it.</summary>
internal sealed record MongoLogin(string User, string Password, string Source);

/// <summary>Writes connection strings.</summary>
internal static class MongoUrl
{
    public const string Owner = "root";

    /// <summary>Returns null for a server without authentication, which has no password.</summary>
    public static MongoLogin? GetOwnerLogin(string? password) => password is null ? null : new(Owner, password, MongoConnection.Admin);

    /// <summary>Returns the connection string of <see cref="Owner"/> from the access values of a member.</summary>
    public static string GetOwnerUrl(IReadOnlyDictionary<string, string> access) => access.GetValueOrDefault("ownerUrl") ?? access["url"];

    /// <param name="addresses">The members.</param>
    /// <param name="database">The default database of clients.</param>
    /// <param name="login">Null without authentication.</param>
    public static string Format(IReadOnlyList<string> addresses, string database, MongoLogin? login)
    {
        var user = login is null ? "" : $"{Uri.EscapeDataString(login.User)}:{Uri.EscapeDataString(login.Password)}@";
        var topology = addresses.Count == 1 ? "directConnection=true" : $"replicaSet={ReplicaSet.Name}";
        var source = login is null ? "" : $"&authSource={Uri.EscapeDataString(login.Source)}";
        return $"mongodb://{user}{string.Join(',', addresses)}/{Uri.EscapeDataString(database)}?{topology}{source}";
    }
}
