using System.Globalization;

namespace Armadillo.Testing.Redis.Protocol;

/// <summary>Where a server is and how to log in. Not a record, which would print the password.</summary>
/// <param name="endpoint">Host and port.</param>
/// <param name="user">Null for the default user.</param>
/// <param name="password">Null when it needs none.</param>
/// <param name="options">More options of StackExchange.Redis, each as <c>name=value</c>.</param>
internal sealed class RedisAddress(Uri endpoint, string? user, string? password, params IReadOnlyList<string> options)
{
    public const string PasswordRule =
        "a connection string of StackExchange.Redis cannot carry a comma, or white space at the start or end of a value";

    public Uri Endpoint => endpoint;

    public string? User => user;

    public string? Password => password;

    public RedisAddress WithLogin(string otherUser, string otherPassword) => new(endpoint, otherUser, otherPassword, options);

    /// <summary>Returns the same login at another host and port, such as those of a link.</summary>
    public RedisAddress At(string address) => new(new Uri($"{RedisInstances.Scheme}://{address}"), user, password, options);

    public static bool FitsConnectionString(string? value) =>
        value is null || (!value.Contains(',', StringComparison.Ordinal) && value == value.Trim());

    /// <summary>Returns what a client needs for one of the databases of a server without users.</summary>
    public static Dictionary<string, string> Describe(string address, int database, string? password) =>
        new RedisAddress(new Uri($"{RedisInstances.Scheme}://{address}"), user: null, password).Describe(database);

    /// <summary>Returns what a client needs for one of the databases.</summary>
    public Dictionary<string, string> Describe(int database)
    {
        var number = database.ToString(CultureInfo.InvariantCulture);
        var values = new Dictionary<string, string>();
        if (user is not null)
        {
            values["user"] = user;
        }

        if (password is not null)
        {
            values["password"] = password;
        }

        // redis-cli would send an empty name as that of a user.
        var name = user ?? ConnectedClient.DefaultUser;
        var userInfo = values.Count == 0 ? "" : $"{Uri.EscapeDataString(name)}:{Uri.EscapeDataString(password ?? "")}@";
        var login = values.Select(value => $"{value.Key}={value.Value}");
        string[] parts = [endpoint.Authority, $"defaultDatabase={number}", .. options, .. login];
        values["connectionString"] = string.Join(',', parts);
        values["url"] = $"redis://{userInfo}{endpoint.Authority}/{number}";
        return values;
    }
}
