using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>Reads a command into a statement, whose tables are the groups of its keys.</summary>
internal static class CommandStatements
{
    /// <summary>Returns whether a word is no text.</summary>
    public static bool IsBinary(string word) =>
        word.Any(character => character == '\uFFFD' || (char.IsControl(character) && !char.IsWhiteSpace(character)));

    /// <param name="command">The name of the command, in upper case.</param>
    /// <param name="words">The beginnings of its first words, including the name.</param>
    public static RequestStatement Read(string command, string[] words)
    {
        var kind = CommandKinds.GetKind(command);
        if (kind == RequestKind.Session)
        {
            // The arguments may be a password.
            return new RequestStatement(command switch
            {
                "MULTI" => StatementOperation.Begin,
                "DISCARD" => StatementOperation.Rollback,
                _ => StatementOperation.Session,
            });
        }

        var accesses = ListAccesses(command, words, kind).ToList();
        var write = accesses.Count > 0 ? StatementOperation.Write : StatementOperation.Unknown;
        return new RequestStatement(kind == RequestKind.Read ? StatementOperation.Read : write)
        {
            Source = string.Join(' ', words),
            Tables = accesses,
            AreTablesComplete = accesses.Count > 0 && (CommandKinds.HasOneKey(command) || words.Length < RespScanner.MaxStrings),
            Values = [.. ListValues(words)],
        };
    }

    /// <summary>Returns the statement for failure points, which has the whole keys, and the values of all words.</summary>
    /// <param name="command">The name of the command, in upper case.</param>
    /// <param name="words">The beginnings of its words, including the name.</param>
    public static RequestStatement ReadWithKeys(string command, string[] words)
    {
        var statement = Read(command, [.. words.Take(RespScanner.MaxStrings)]);
        if (statement.Source is null)
        {
            return statement;
        }

        var keys = CommandKeys.List(command, words[1..]);
        var isWrite = statement.Operation == StatementOperation.Unknown && keys.Exists(key => key.Kind != TableAccessKind.Read);
        return statement with
        {
            Operation = isWrite ? StatementOperation.Write : statement.Operation,
            Keys = keys,
            Shape = GetShape(command, keys),
            ContinuesCursor = (command, words) is ("SCAN", [_, not "0", ..]) or ("HSCAN" or "SSCAN" or "ZSCAN", [_, _, not "0", ..]),
            Values = words.Length > RespScanner.MaxStrings ? [.. ListValues(words)] : statement.Values,
        };
    }

    /// <summary>What follows the group of a key is a value, such as an id or a token.</summary>
    private static string GetShape(string command, List<TableAccess> keys)
    {
        // A client sends the text of a script first, and only its hash later.
        var name = command.Replace("EVALSHA", "EVAL", StringComparison.Ordinal);
        return string.Join(' ', keys.Select(key => HideValues(key.Table)).Distinct().Prepend(name));

        static string HideValues(string key) =>
            key.Split(':', 2) is [var group, _] && group.All(letter => char.IsLetter(letter) || letter is '-' or '_') ? $"{group}:?" : "?";
    }

    private static IEnumerable<TableAccess> ListAccesses(string command, string[] words, RequestKind kind)
    {
        var arguments = words[1..];
        return command switch
        {
            "DEL" or "UNLINK" => arguments.Select(key => Create(TableAccessKind.Delete, key)),
            "MGET" or "EXISTS" => arguments.Select(key => Create(TableAccessKind.Read, key)),
            "MSET" => arguments.Chunk(2).Select(CreateOverwrite),
            "SET" or "SETEX" or "PSETEX" or "HSET" or "HMSET" when arguments.Length > 1 => [CreateOverwrite(arguments)],
            _ when CommandKinds.HasOneKey(command) && arguments is [var key, ..] =>
                [Create(kind == RequestKind.Read ? TableAccessKind.Read : TableAccessKind.OtherWrite, key)],
            _ => [],
        };
    }

    private static TableAccess Create(TableAccessKind kind, string key) => new(kind, CommandKinds.GetGroup(key))
    {
        Filter = key,
        Conditions = new Dictionary<string, string> { [TableAccess.KeyColumn] = key },
        Columns = kind == TableAccessKind.Read ? [] : [TableAccess.ValueColumn],
    };

    private static TableAccess CreateOverwrite(string[] arguments) => Create(TableAccessKind.Overwrite, arguments[0]) with
    {
        Values = new Dictionary<string, string> { [TableAccess.ValueColumn] = string.Join(' ', arguments[1..]) },
    };

    /// <summary>A value follows its key or its field, perhaps after a lifetime.</summary>
    private static IEnumerable<StatementValue> ListValues(string[] words)
    {
        var name = "";
        foreach (var word in words.Skip(1))
        {
            yield return IsBinary(word) ? StatementValue.Unknown : new StatementValue(word) { Name = name, IsString = true };
            name = word.All(char.IsAsciiDigit) ? name : word;
        }
    }
}
