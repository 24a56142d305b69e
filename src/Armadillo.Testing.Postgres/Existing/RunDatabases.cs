using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.RegularExpressions;
using Armadillo.Testing.Callbacks;
using Npgsql;

namespace Armadillo.Testing.Postgres.Existing;

/// <summary>
/// Knows which databases of an existing server belong to a running topology. The server does not record who created a database, and a
/// superuser can give one to any role, so the owner alone proves nothing.
/// </summary>
internal sealed partial class RunDatabases : IDisposable
{
    private readonly string _run;
    private readonly string _user;
    private readonly ActivityListener _listener;

    /// <summary>The names under which the library or the test process has created a database.</summary>
    private readonly ConcurrentDictionary<string, bool> _names = [];

    public RunDatabases(string run, string user)
    {
        (_run, _user) = (run, user);
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Npgsql",
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = OnCommandEnded,
        };
        HookBoundary.Listen("note a database that the tests have created", _listener);
    }

    /// <summary>Returns the option of CREATE DATABASE with which the library creates a database of this name.</summary>
    public string Sign(string name)
    {
        _names[name] = true;
        return $"OID {ServerDatabase.GetSignedId(_run, name)}";
    }

    /// <summary>
    /// Whether the library or the tests created it. That includes a database that the tests have dropped and created again, as
    /// <c>EnsureDeleted</c> and <c>EnsureCreated</c> of Entity Framework Core do.
    /// </summary>
    public bool Contains(ServerDatabase database) =>
        database.IsSignedBy(_run) || (database.Owner == _user && _names.ContainsKey(database.Name));

    public void Dispose() => _listener.Dispose();

    /// <summary>Without an OWNER clause, the owner of the new database is the role that sent the statement.</summary>
    private void OnCommandEnded(Activity command)
    {
        var sql = (command.GetTagItem("db.query.text") ?? command.GetTagItem("db.statement")) as string;
        if (sql is null || command.Status == ActivityStatusCode.Error)
        {
            return;
        }

        var creation = CreationWithoutOwner().Match(sql);
        if (!creation.Success || IsOfOtherUser(command))
        {
            return;
        }

        if (creation.Groups["quoted"].Success)
        {
            _names[creation.Groups["quoted"].Value.Replace("\"\"", "\"", StringComparison.Ordinal)] = true;
        }
        else
        {
            _names[creation.Groups["plain"].Value.ToLowerInvariant()] = true;
        }
    }

    /// <summary>Npgsql 8 and 9 name the user. Npgsql 10 names the data source, by default with its connection string.</summary>
    private bool IsOfOtherUser(Activity command)
    {
        var user = command.GetTagItem("db.user") as string;
        if (user is null && command.GetTagItem("db.npgsql.data_source") is string source)
        {
            try
            {
                user = new NpgsqlConnectionStringBuilder(source).Username;
            }
            catch (ArgumentException)
            {
                // The application has chosen the name.
            }
        }

        return user is not null && user != _user;
    }

    [GeneratedRegex(
        """^\s*CREATE\s+DATABASE\s+(?>"(?<quoted>([^"]|"")+)"|(?<plain>[\w$]+))(?!.*\bOWNER\b)""",
        RegexOptions.IgnoreCase | RegexOptions.Singleline | RegexOptions.ExplicitCapture)]
    private static partial Regex CreationWithoutOwner();
}
