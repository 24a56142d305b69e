using System.Collections.Frozen;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>What the commands of Redis do. One that is missing here counts as a write.</summary>
internal static class CommandKinds
{
    /// <summary>Is below the length at which a name is cut without a mark, so that a secret is masked even if it is cut.</summary>
    private const int MaxGroupLength = 79;

    private static readonly FrozenSet<string> _connectionState = Split("""
        ASKING AUTH CLIENT DISCARD HELLO MULTI QUIT READONLY READWRITE RESET SELECT UNWATCH
        """);

    private static readonly FrozenSet<string> _housekeeping = Split("""
        CLUSTER COMMAND CONFIG ECHO INFO PING ROLE SCRIPT SENTINEL TIME WAIT WAITAOF
        """);

    private static readonly FrozenSet<string> _reads = Split("""
        BITCOUNT BITFIELD_RO BITPOS DBSIZE DUMP EVALSHA_RO EVAL_RO EXISTS EXPIRETIME FCALL_RO GEODIST GEOHASH GEOPOS GEOSEARCH GET GETBIT
        GETRANGE HEXISTS HGET HGETALL HKEYS HLEN HMGET HPTTL HRANDFIELD HSCAN HSTRLEN HTTL HVALS KEYS LCS LINDEX LLEN LPOS LRANGE MEMORY
        MGET OBJECT PEXPIRETIME PFCOUNT PTTL PUBSUB RANDOMKEY SCAN SCARD SDIFF SINTER SINTERCARD SISMEMBER SMEMBERS SMISMEMBER SORT_RO
        SRANDMEMBER SSCAN STRLEN SUNION TOUCH TTL TYPE WATCH XINFO XLEN XPENDING XRANGE XREAD XREVRANGE ZCARD ZCOUNT ZDIFF ZINTER
        ZINTERCARD ZLEXCOUNT ZMSCORE ZRANDMEMBER ZRANGE ZRANGEBYLEX ZRANGEBYSCORE ZRANK ZREVRANGE ZREVRANGEBYLEX ZREVRANGEBYSCORE
        ZREVRANK ZSCAN ZSCORE ZUNION
        BF.CARD BF.EXISTS BF.INFO BF.MEXISTS CF.COUNT CF.EXISTS CF.INFO CF.MEXISTS CMS.INFO CMS.QUERY FT.EXPLAIN FT.INFO FT.SEARCH FT.SUGGET
        FT.TAGVALS FT._LIST JSON.ARRINDEX JSON.ARRLEN JSON.GET JSON.MGET JSON.OBJKEYS JSON.OBJLEN JSON.RESP JSON.STRLEN JSON.TYPE TOPK.INFO
        TOPK.LIST TOPK.QUERY TS.GET TS.INFO TS.MGET TS.MRANGE TS.MREVRANGE TS.QUERYINDEX TS.RANGE TS.REVRANGE
        """);

    private static readonly FrozenSet<string> _blocking = Split("BLMOVE BLMPOP BLPOP BRPOP BRPOPLPUSH BZMPOP BZPOPMAX BZPOPMIN");

    /// <summary>They return null, zero or an empty array only when they have changed nothing.</summary>
    private static readonly FrozenSet<string> _conditional = Split("""
        BLMOVE BLMPOP BLPOP BRPOP BRPOPLPUSH BZMPOP BZPOPMAX BZPOPMIN DEL EXEC EXPIRE EXPIREAT GETDEL GETEX HDEL HSETNX LMOVE LMPOP LPOP
        LREM MSETNX PERSIST PEXPIRE PEXPIREAT RPOP RPOPLPUSH SADD SETNX SMOVE SPOP SREM UNLINK XACK XDEL XREADGROUP XTRIM ZMPOP ZPOPMAX
        ZPOPMIN ZREM ZREMRANGEBYLEX ZREMRANGEBYRANK ZREMRANGEBYSCORE
        """);

    /// <summary>Their first argument is their only key.</summary>
    private static readonly FrozenSet<string> _withOneKey = Split("""
        APPEND DECR DECRBY EXPIRE EXPIREAT GET GETDEL GETEX GETRANGE GETSET HDEL HEXISTS HGET HGETALL HINCRBY HINCRBYFLOAT HKEYS HLEN HMGET
        HMSET HSET HSETNX HVALS INCR INCRBY INCRBYFLOAT LINDEX LLEN LPOP LPUSH LRANGE LREM LSET LTRIM PERSIST PEXPIRE PEXPIREAT PSETEX PTTL
        RPOP RPUSH SADD SCARD SET SETEX SETNX SISMEMBER SMEMBERS SPOP SREM STRLEN TTL TYPE XACK XADD XDEL XLEN XRANGE XTRIM ZADD ZCARD
        ZCOUNT ZINCRBY ZPOPMAX ZPOPMIN ZRANGE ZRANGEBYSCORE ZRANK ZREM ZREMRANGEBYRANK ZREMRANGEBYSCORE ZREVRANGE ZSCORE
        """);

    /// <summary>These write, but need no further memory, so a full server still runs them.</summary>
    private static readonly FrozenSet<string> _freeingMemory = Split("""
        BLMPOP BLPOP BRPOP BZMPOP BZPOPMAX BZPOPMIN DEL EXPIRE EXPIREAT FLUSHALL FLUSHDB GETDEL GETEX HDEL HGETDEL HGETEX HPERSIST LMPOP
        LPOP LREM LTRIM MIGRATE MOVE PERSIST PEXPIRE PEXPIREAT RENAME RENAMENX RPOP SMOVE SPOP SREM SWAPDB UNLINK XACK XACKDEL XAUTOCLAIM
        XCLAIM XDEL XDELEX XREADGROUP XTRIM ZMPOP ZPOPMAX ZPOPMIN ZREM ZREMRANGEBYLEX ZREMRANGEBYRANK ZREMRANGEBYSCORE JSON.DEL JSON.FORGET
        """);

    /// <summary>These count as writes for sweeps, but change no key, so a replica runs them.</summary>
    private static readonly FrozenSet<string> _withoutData = Split("""
        ACL BGREWRITEAOF BGSAVE DEBUG FAILOVER GEORADIUSBYMEMBER_RO GEORADIUS_RO HEXPIRETIME HPEXPIRETIME LASTSAVE LATENCY LOLWUT MODULE
        PUBLISH REPLICAOF SAVE SHUTDOWN SLAVEOF SLOWLOG SPUBLISH SUBSTR
        """);

    /// <summary>Returns whether a command may change a key. A script is taken to do so.</summary>
    public static bool ChangesData(string command) => GetKind(command) == RequestKind.Write && !_withoutData.Contains(command);

    public static bool NeedsMemory(string command) => ChangesData(command) && !_freeingMemory.Contains(command);

    public static bool IsScript(string command) => command is "EVAL" or "EVALSHA" or "FCALL";

    /// <summary>Returns the name under which sweeps treat a key like a row of a table: its part before the first colon.</summary>
    public static string GetGroup(string key) =>
        RequestNames.Cut(RequestNames.Generalize(key.Split(':')[0]), MaxGroupLength).ToLowerInvariant();

    public static bool HasOneKey(string command) => _withOneKey.Contains(command);

    /// <summary>Returns null for a command that may use further keys.</summary>
    public static RequestFootprint? GetFootprint(string command, IReadOnlyList<string> words)
    {
        if (command is "DEL" or "UNLINK" && words.Count > 1)
        {
            string[] deleted = [.. words.Skip(1).Select(GetGroup).Distinct()];
            return new RequestFootprint(deleted, deleted) { IsComplete = words.Count == 2, OnlyDeletes = true };
        }

        if (command is "PUBLISH" or "SPUBLISH")
        {
            return new RequestFootprint([], []) { IsBroadcast = true };
        }

        var hasOneKey = _withOneKey.Contains(command) || (command == "EXISTS" && words.Count == 2);
        if (!hasOneKey || words.Count < 2)
        {
            return null;
        }

        string[] groups = [GetGroup(words[1])];
        return new RequestFootprint(groups, GetKind(command) == RequestKind.Write ? groups : []) { IsComplete = true };
    }

    public static RequestKind GetKind(string command)
    {
        if (_connectionState.Contains(command) || _housekeeping.Contains(command))
        {
            return RequestKind.Session;
        }

        return _reads.Contains(command) ? RequestKind.Read : RequestKind.Write;
    }

    public static bool UsesConnectionState(string command) => _connectionState.Contains(command) || command is "WATCH" or "EXEC" or "WAIT";

    public static bool MayWait(string command, IReadOnlyList<string> words) =>
        _blocking.Contains(command) || (command is "XREAD" or "XREADGROUP" && HasOption(words, "BLOCK"));

    /// <summary>Returns whether an empty reply means that the command has changed nothing.</summary>
    public static bool IsConditional(string command, IReadOnlyList<string> words) =>
        _conditional.Contains(command) || (command == "SET" && !HasOption(words, "GET"));

    private static bool HasOption(IReadOnlyList<string> words, string option) =>
        words.Skip(1).Contains(option, StringComparer.OrdinalIgnoreCase);

    private static FrozenSet<string> Split(string names) =>
        names.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).ToFrozenSet(StringComparer.Ordinal);
}
