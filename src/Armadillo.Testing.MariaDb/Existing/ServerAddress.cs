using System.Web;
using Armadillo.Testing.MariaDb.Connections;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Existing;

/// <summary>Reads the setting <c>ExistingServer</c>.</summary>
internal static class ServerAddress
{
    /// <summary>Returns the administrator's connection string. It gives no reason for a failure, which might quote the password.</summary>
    /// <returns><see langword="null"/> unless it is a connection string or URL with one host and a user.</returns>
    public static string? ToConnectionString(string text)
    {
        try
        {
            var isUrl = text.Split("://")[0].ToUpperInvariant() is "MYSQL" or "MARIADB";
            var connectionString = isUrl ? ReadUrl(new Uri(text)) : text;
            var login = Login.Parse(connectionString);
            return Uri.CheckHostName(login.Host) != UriHostNameType.Unknown && login is { User.Length: > 0, Port: > 0 and <= 65535 }
                ? connectionString
                : null;
        }
        catch (Exception e) when (e is ArgumentException or FormatException or OverflowException or InvalidOperationException)
        {
            return null;
        }
    }

    private static string ReadUrl(Uri url)
    {
        var credentials = url.UserInfo.Split(':', 2);
        var values = new MySqlConnectionStringBuilder
        {
            Server = url.DnsSafeHost,
            Port = url.Port < 0 ? 3306 : (uint)url.Port,
            UserID = Uri.UnescapeDataString(credentials[0]),
            Password = Uri.UnescapeDataString(credentials.ElementAtOrDefault(1) ?? ""),
        };
        var query = HttpUtility.ParseQueryString(url.Query);
        foreach (var key in query.AllKeys)
        {
            values[key ?? ""] = query[key];
        }

        return values.ConnectionString;
    }
}
