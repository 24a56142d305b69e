using System.Globalization;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>
/// Finds the keys of a command, for failure points. See https://redis.io/docs/latest/develop/reference/key-specs/. A command that is
/// missing here has its first argument as its only key, as nearly all commands of modules do.
/// </summary>
internal static class CommandKeys
{
    /// <param name="command">The name of the command, in upper case.</param>
    /// <param name="arguments">The words after the name.</param>
    public static List<TableAccess> List(string command, string[] arguments)
    {
        var kind = CommandKinds.GetKind(command) == RequestKind.Read ? TableAccessKind.Read : TableAccessKind.OtherWrite;
        var (own, sources) = Split(command, arguments);
        return [.. own.Select(key => new TableAccess(kind, key)), .. sources.Select(key => new TableAccess(TableAccessKind.Read, key))];
    }

    /// <returns>The keys that the command is about, and those that a writing command only reads.</returns>
    private static (IEnumerable<string> Own, IEnumerable<string> Sources) Split(string command, string[] arguments) => command switch
    {
        "DBSIZE" or "FLUSHALL" or "FLUSHDB" or "KEYS" or "PUBSUB" or "RANDOMKEY" or "SCAN" or "SWAPDB" or "FUNCTION" or "ACL" or "DEBUG"
            or "SLOWLOG" or "LATENCY" or "MODULE" or "REPLICAOF" or "SLAVEOF" or "SHUTDOWN" or "FAILOVER" or "MIGRATE" => ([], []),
        "DEL" or "UNLINK" or "EXISTS" or "MGET" or "TOUCH" or "WATCH" or "SDIFF" or "SINTER" or "SUNION" or "PFCOUNT" => (arguments, []),
        "MSET" or "MSETNX" => (arguments.Where(static (_, index) => index % 2 == 0), []),
        "RENAME" or "RENAMENX" or "SMOVE" or "LMOVE" or "BLMOVE" or "RPOPLPUSH" or "BRPOPLPUSH" or "LCS" => (arguments.Take(2), []),
        "BLPOP" or "BRPOP" or "BZPOPMAX" or "BZPOPMIN" or "JSON.MGET" => (arguments.SkipLast(1), []),
        "SDIFFSTORE" or "SINTERSTORE" or "SUNIONSTORE" or "PFMERGE" => (arguments.Take(1), arguments.Skip(1)),
        "ZDIFFSTORE" or "ZINTERSTORE" or "ZUNIONSTORE" => (arguments.Take(1), TakeCounted(arguments, position: 1)),
        "ZRANGESTORE" or "GEOSEARCHSTORE" => (arguments.Take(1), arguments.Skip(1).Take(1)),
        "COPY" => (arguments.Skip(1).Take(1), arguments.Take(1)),
        "BITOP" => (arguments.Skip(1).Take(1), arguments.Skip(2)),
        "SORT" or "GEORADIUS" or "GEORADIUSBYMEMBER" => (TakeAfter(arguments, "STORE").Take(1), arguments.Take(1)),
        "LMPOP" or "ZMPOP" or "SINTERCARD" or "ZDIFF" or "ZINTER" or "ZINTERCARD" or "ZUNION" => (TakeCounted(arguments, position: 0), []),
        "BLMPOP" or "BZMPOP" or "EVAL" or "EVALSHA" or "EVAL_RO" or "EVALSHA_RO" or "FCALL" or "FCALL_RO" =>
            (TakeCounted(arguments, position: 1), []),
        "XREAD" or "XREADGROUP" when TakeAfter(arguments, "STREAMS") is var keysAndIds => (keysAndIds.Take(keysAndIds.Length / 2), []),
        "XGROUP" or "XINFO" or "OBJECT" or "MEMORY" => (arguments.Skip(1).Take(1), []),
        _ => (arguments.Take(1), []),
    };

    /// <summary>Returns the keys that follow their number.</summary>
    private static IEnumerable<string> TakeCounted(string[] arguments, int position) =>
        int.TryParse(arguments.ElementAtOrDefault(position), CultureInfo.InvariantCulture, out var count)
            ? arguments.Skip(position + 1).Take(count)
            : [];

    private static string[] TakeAfter(string[] arguments, string word) =>
        [.. arguments.SkipWhile(argument => !argument.Equals(word, StringComparison.OrdinalIgnoreCase)).Skip(1)];
}
