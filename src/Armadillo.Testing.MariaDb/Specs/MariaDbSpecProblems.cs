using Armadillo.Testing.MariaDb.Existing;
using Armadillo.Testing.MariaDb.Launch;

namespace Armadillo.Testing.MariaDb;

/// <summary>Finds what is wrong with a spec before anything starts. No message contains a password.</summary>
internal static class MariaDbSpecProblems
{
    private static readonly string[] _ownSettings = ["port", "datadir", "socket", "bind_address", "user", "init_file"];

    public static IEnumerable<string> Find(MariaDbSpec spec) =>
        [.. FindInNames(spec), .. FindInSettings(spec), .. FindInExistingServer(spec)];

    private static IEnumerable<string> FindInNames(MariaDbSpec spec)
    {
        if (spec.Database is "" || spec.User is "")
        {
            yield return $"{(spec.Database is "" ? "Database" : "User")} is empty; give a name, or leave it out.";
        }

        if ($"{spec.Database}{spec.User}{spec.Password}".Contains('\0'))
        {
            yield return "Database, User and Password cannot contain the character U+0000.";
        }

        if (spec is { User: ServerOptions.Root, Superuser: false })
        {
            yield return "Superuser is off, but root always has all privileges; choose another User.";
        }
    }

    private static IEnumerable<string> FindInSettings(MariaDbSpec spec)
    {
        foreach (var name in spec.Settings.Keys)
        {
            if (name is "" or ['-', ..] || !name.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-' or '.'))
            {
                yield return $"Setting '{name}' is not a valid name; write it without leading dashes, for example sql_mode.";
            }
            else if (_ownSettings.Contains(name.Replace('-', '_'), StringComparer.OrdinalIgnoreCase))
            {
                yield return $"Setting '{name}' is set by this library; leave it out.";
            }
        }
    }

    private static IEnumerable<string> FindInExistingServer(MariaDbSpec spec)
    {
        if (string.IsNullOrEmpty(spec.ExistingServer))
        {
            yield break;
        }

        if (ServerAddress.ToConnectionString(spec.ExistingServer) is null)
        {
            yield return "ExistingServer is not valid. Give a connection string of MySqlConnector with one host and a user, or a URL such "
                + "as mysql://root:PASSWORD@127.0.0.1:3306, in which special characters are percent-encoded.";
        }

        if (spec.Settings.Keys.Concat(spec.Arguments.Select(argument => argument.Split('=')[0])).ToList() is [_, ..] names)
        {
            yield return $"Settings and Arguments ({string.Join(", ", names)}) cannot be applied to an ExistingServer, which this library "
                + "never reconfigures. Set them on that server, and leave them out here.";
        }
    }
}
