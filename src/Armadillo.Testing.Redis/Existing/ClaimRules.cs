using System.Collections.Frozen;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Redis.Protocol;
using Armadillo.Testing.Redis.Wire;

namespace Armadillo.Testing.Redis.Existing;

/// <summary>Keeps the commands of one connection within the databases that the run has claimed, and notes their writes.</summary>
/// <param name="findClaim">Returns where the writes to a database are noted; null unless the run has claimed it.</param>
internal sealed partial class ClaimRules(Func<int, WrittenKeys?> findClaim)
{
    private const int MaxNameLength = 32;

    /// <summary>They work in any database.</summary>
    private static readonly FrozenSet<string> _withoutKeys = Split($"""
        ACL AUTH CLIENT CLUSTER COMMAND CONFIG DISCARD ECHO EXEC FUNCTION HELLO INFO LASTSAVE MODULE MULTI PING PSUBSCRIBE PUBLISH PUBSUB
        PUNSUBSCRIBE QUIT READONLY READWRITE RESET ROLE SCRIPT SENTINEL SPUBLISH SSUBSCRIBE SUBSCRIBE SUNSUBSCRIBE TIME UNSUBSCRIBE UNWATCH
        WAIT WAITAOF {ReplyInjection.Marker}
        """);

    private static readonly FrozenSet<string> _serverWide =
        Split("DEBUG FAILOVER FLUSHALL MIGRATE MONITOR MOVE PSYNC REPLICAOF SHUTDOWN SLAVEOF SWAPDB SYNC");

    private int _database;

    /// <summary>False while the server has the connection in database 0, even if the run has claimed the client's choice since.</summary>
    private bool _isSelected;
    private bool _isInTransaction;

    /// <summary>Returns the command, or one that the server refuses in its place.</summary>
    public Command Confine(List<byte[]> words)
    {
        var command = GetName(words, 0);
        if (command == "SELECT" && words is [_, var text] && int.TryParse(text, CultureInfo.InvariantCulture, out var number))
        {
            return Select(number);
        }

        if (IsServerWide(command, words))
        {
            return Refuse($"{command} would affect others on the existing server; let the library start one for this test");
        }

        if (_withoutKeys.Contains(command))
        {
            FollowConnection(command, words);
            return new Command(words);
        }

        if (!_isSelected || findClaim(_database) is not { } written)
        {
            return Refuse($"database {_database} of the existing server belongs to others; use that of the connection string");
        }

        if (CommandKinds.IsScript(command))
        {
            written.AddScript();
        }
        else if (CommandKinds.ChangesData(command))
        {
            written.Add(CommandKinds.HasOneKey(command) ? words.Take(1..2) : words.Skip(1));
        }

        return new Command(words);
    }

    private static bool IsServerWide(string command, List<byte[]> words) => command switch
    {
        "ACL" => GetName(words, 1) is not ("WHOAMI" or "CAT" or "GENPASS"),
        "CLIENT" => GetName(words, 1) is "KILL" or "PAUSE",
        "CONFIG" => GetName(words, 1) is not "GET",
        "FUNCTION" or "MODULE" => GetName(words, 1) is not "LIST",
        "COPY" => Enumerable.Range(0, words.Count).Skip(3).Any(index => GetName(words, index) == "DB"),
        "EVAL" or "EVAL_RO" => LeavesDatabase(words.ElementAtOrDefault(1)),
        "SCRIPT" => LeavesDatabase(words.ElementAtOrDefault(2)),

        // Search indexes belong to database 0, whichever is selected.
        _ => _serverWide.Contains(command) || command.StartsWith("FT.", StringComparison.Ordinal),
    };

    private static bool LeavesDatabase(byte[]? script) =>
        script is not null && CallOutsideDatabase().IsMatch(Encoding.UTF8.GetString(script));

    /// <summary>The server's error quotes the name of an unknown command, up to 128 characters, and aborts an open transaction.</summary>
    private static Command Refuse(string reason) => new($"refused: {reason}");

    private static string GetName(List<byte[]> words, int index) =>
        index < words.Count && words[index].Length <= MaxNameLength ? Encoding.UTF8.GetString(words[index]).ToUpperInvariant() : "";

    private static FrozenSet<string> Split(string names) =>
        names.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).ToFrozenSet(StringComparer.Ordinal);

    [GeneratedRegex(
        """call\s*\(\s*['"](select|flushall|swapdb|move|migrate)['"]""", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex CallOutsideDatabase();

    /// <summary>
    /// A client sends its next command without waiting, so after a refused SELECT that would run in the previous database. Therefore the
    /// SELECT succeeds, without the connection ever appearing in a database of others.
    /// </summary>
    private Command Select(int number)
    {
        if (_isInTransaction && (number != _database || !_isSelected))
        {
            return Refuse("a transaction on an existing server cannot select another database");
        }

        (_database, _isSelected) = (number, findClaim(number) is not null);
        return new Command("SELECT", _isSelected ? number : 0);
    }

    private void FollowConnection(string command, List<byte[]> words)
    {
        _isInTransaction = command == "MULTI" || (_isInTransaction && command is not ("EXEC" or "DISCARD" or "RESET"));

        // A SELECT before the login has failed.
        if (command is "RESET" or "AUTH" || (command == "HELLO" && GetName(words, 2) == "AUTH"))
        {
            (_database, _isSelected) = (0, false);
        }
    }
}
