namespace Armadillo.Testing.RabbitMq.Protocol;

/// <summary>Where a server is and how to log in. Not a record, which would print the password.</summary>
internal sealed class Login(Uri endpoint, Uri managementUrl, string user, string password)
{
    /// <summary>The kit's own user on a server that it starts.</summary>
    public const string Administrator = "armadillo-admin";

    public const string AdministratorKey = "adminUser";
    public const string AdministratorPasswordKey = "adminPassword";

    public Uri Endpoint => endpoint;

    public Uri ManagementUrl => managementUrl;

    public string User => user;

    public string Password => password;

    /// <summary>Returns the kit's login, with addresses that no link fault disturbs. On an existing server, it is that of tests.</summary>
    public static Login OfKit(Instance server) => new(
        server.Endpoint!,
        new Uri(server.Plan.DirectAccess["managementUrl"]),
        server.Access.GetValueOrDefault(AdministratorKey, server.Access["user"]),
        server.Access.GetValueOrDefault(AdministratorPasswordKey, server.Access["password"]));

    /// <summary>Returns what tests and other servers get.</summary>
    public Dictionary<string, string> Describe(string virtualHost)
    {
        var userInfo = $"{Uri.EscapeDataString(user)}:{Uri.EscapeDataString(password)}";
        var url = $"amqp://{userInfo}@{endpoint.Authority}/{Uri.EscapeDataString(virtualHost)}";
        return new()
        {
            ["connectionString"] = url,
            ["url"] = url,
            ["managementUrl"] = managementUrl.AbsoluteUri.TrimEnd('/'),
            ["user"] = user,
            ["password"] = password,
        };
    }
}
