using System.Data.Common;
using System.Globalization;
using System.Text;

namespace Armadillo.Testing.ArangoDb.Databases;

/// <summary>A database, and the user with whom clients log in to it.</summary>
/// <param name="Database">The name of the database.</param>
/// <param name="User">The name of the user.</param>
/// <param name="Password">The password of the user.</param>
/// <param name="IsRequired">Whether the servers ask for credentials.</param>
internal sealed record DatabaseLogin(string Database, string User, string Password, bool IsRequired)
{
    public const string SystemDatabase = "_system";
    public const string RootUser = "root";

    /// <summary>
    /// Returns a connection string with the keys of Core.Arango:
    /// https://github.com/coronabytes/dotnet-arangodb/blob/master/Core.Arango/ArangoConfiguration.cs
    /// </summary>
    public string GetConnectionString(Uri endpoint)
    {
        // The driver appends paths that begin with a slash.
        var text = new StringBuilder();
        var server = string.Create(CultureInfo.InvariantCulture, $"{endpoint.Scheme}://{endpoint.Host}:{endpoint.Port}");
        DbConnectionStringBuilder.AppendKeyValuePair(text, "Server", server);
        DbConnectionStringBuilder.AppendKeyValuePair(text, "Database", Database);

        // With a user the driver logs in, and a server without authentication gives it a token that it cannot parse.
        if (IsRequired)
        {
            DbConnectionStringBuilder.AppendKeyValuePair(text, "User", User);
            DbConnectionStringBuilder.AppendKeyValuePair(text, "Password", Password);
        }

        return text.ToString();
    }

    /// <summary>Leaves out the password.</summary>
    public override string ToString() => $"{User} at {Database}";
}
