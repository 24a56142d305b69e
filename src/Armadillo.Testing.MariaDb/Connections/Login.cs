using System.Data.Common;
using System.Globalization;
using System.Text;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Connections;

/// <summary>Where and as whom a client connects, in each notation that clients read.</summary>
internal sealed record Login(string Host, int Port, string User, string Password)
{
    public MySqlSslMode SslMode { get; init; } = MySqlSslMode.None;

    public string SslCa { get; init; } = "";

    public string SslCert { get; init; } = "";

    public string SslKey { get; init; } = "";

    /// <summary>Without TLS, MySQL's default authentication needs the server's RSA key.</summary>
    public bool RetrievesPublicKey { get; init; }

    public string Address => string.Create(CultureInfo.InvariantCulture, $"{(Host.Contains(':') ? $"[{Host}]" : Host)}:{Port}");

    public static Login Parse(string connectionString)
    {
        var values = new MySqlConnectionStringBuilder(connectionString);
        return new Login(values.Server, checked((int)values.Port), values.UserID, values.Password)
        {
            SslMode = values.SslMode,
            SslCa = values.SslCa,
            SslCert = values.SslCert,
            SslKey = values.SslKey,
            RetrievesPublicKey = values.AllowPublicKeyRetrieval,
        };
    }

    /// <summary>Lets the statements of a migration or a test use <c>@name</c>. In an application, that is a forgotten parameter.</summary>
    public static string AllowUserVariables(string connectionString) => $"{connectionString};Allow User Variables=true";

    /// <summary>Uses only the keys and values that both MySqlConnector and MySql.Data know, which neither one's builder does.</summary>
    public string ToConnectionString(string database)
    {
        (string Key, string Value)[] pairs =
        [
            ("Server", Host), ("Port", Port.ToString(CultureInfo.InvariantCulture)), ("User ID", User), ("Database", database),
            ("Password", Password), ("SSL Mode", SslMode == MySqlSslMode.None ? "Disabled" : SslMode.ToString()),
            ("SslCa", SslCa), ("SslCert", SslCert), ("SslKey", SslKey), ("AllowPublicKeyRetrieval", RetrievesPublicKey ? "true" : ""),
        ];
        var text = new StringBuilder();
        foreach (var (key, value) in pairs.Where(pair => pair.Value.Length > 0))
        {
            DbConnectionStringBuilder.AppendKeyValuePair(text, key, value);
        }

        return text.ToString();
    }

    /// <summary>Returns what the server offers to tests and other servers.</summary>
    public Dictionary<string, string> ToAccess(string database) => new()
    {
        ["connectionString"] = ToConnectionString(database),
        ["url"] = $"mysql://{Uri.EscapeDataString(User)}:{Uri.EscapeDataString(Password)}@{Address}/{Uri.EscapeDataString(database)}",
        ["user"] = User,
        ["password"] = Password,
        ["database"] = database,
    };

    /// <summary>Returns the option file for the client programs of a product.</summary>
    public string ToOptionFile(Product product)
    {
        (string Key, string Value)[] files = [("ssl-ca", SslCa), ("ssl-cert", SslCert), ("ssl-key", SslKey)];
        string[] lines =
        [
            "[client]", "protocol=tcp", $"host={Host}", string.Create(CultureInfo.InvariantCulture, $"port={Port}"),
            $"user={Quote(User)}", $"password={Quote(Password)}", "default-character-set=utf8mb4", "max-allowed-packet=1G",
            .. files.Where(file => file.Value.Length > 0).Select(file => $"{file.Key}={Quote(Path.GetFullPath(file.Value))}"),
            product.IsMySql ? GetMySqlTlsOption() : GetMariaDbTlsOption(),
            product.IsMySql && RetrievesPublicKey ? "get-server-public-key" : "",
        ];
        return string.Concat(lines.Select(line => $"{line}\n"));
    }

    /// <summary>Leaves out the password.</summary>
    public override string ToString() => $"{User} at {Address}";

    private static string Quote(string value) =>
        $"\"{value.Replace(@"\", @"\\").Replace("\"", "\\\"").Replace("\n", @"\n").Replace("\r", @"\r")}\"";

    private string GetMySqlTlsOption() => SslMode switch
    {
        MySqlSslMode.None => "ssl-mode=DISABLED",
        MySqlSslMode.Preferred => "ssl-mode=PREFERRED",
        MySqlSslMode.Required => "ssl-mode=REQUIRED",
        MySqlSslMode.VerifyCA => "ssl-mode=VERIFY_CA",
        _ => "ssl-mode=VERIFY_IDENTITY",
    };

    private string GetMariaDbTlsOption() => SslMode switch
    {
        MySqlSslMode.None => "skip-ssl",
        MySqlSslMode.Preferred => "skip-ssl-verify-server-cert",
        MySqlSslMode.Required => "ssl\nskip-ssl-verify-server-cert",
        _ => "ssl\nssl-verify-server-cert",
    };
}
