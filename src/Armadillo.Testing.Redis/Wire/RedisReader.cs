using System.Globalization;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>Reads one connection.</summary>
internal sealed class RedisReader(RedisProtocol protocol) : ProtocolReader, IFailurePointReader
{
    private const int MaxNames = 6;
    private const int MaxQueuedCommands = 100;
    private const int MaxShownLength = 40;
    private const int ScanReplyLength = 2;
    private const string ScriptEffect = "PUBLISH from a script";

    private readonly RespScanner _requests = new();
    private readonly RespScanner _responses = new();
    private readonly QueuedOutcomes _outcomes = new();

    /// <summary>The effects without rows since MULTI.</summary>
    private readonly List<string> _queuedEffects = [];

    /// <summary>The commands since MULTI.</summary>
    private readonly List<Func<IReadOnlyList<RequestStatement>>> _queuedCommands = [];

    /// <summary>The names of the commands since MULTI.</summary>
    private readonly HashSet<string> _queuedNames = [];

    /// <summary>The writes since MULTI; null outside of a transaction.</summary>
    private List<string>? _queuedWrites;
    private bool _usesResp3;
    private bool _isSubscribed;
    private long _commandCount;

    public RedisProtocol Protocol => protocol;

    /// <summary>Null unless a failure point has refused the password of the connection.</summary>
    public Lockout? Lockout { get; set; }

    public bool AmendsTraffic => Lockout is not null;

    public string? Database { get; private set; } = "0";

    public bool IsWithinResponse => _responses.IsIncomplete;

    /// <summary>Whether the server has refused to queue a command since the last MULTI, so that the EXEC fails by itself.</summary>
    public bool HasTransactionFailed { get; private set; }

    public override ProtocolRequest? ReadRequest(ref ReadOnlySpan<byte> data)
    {
        _requests.KeepsFurtherStrings = NeedsDetails;
        if (!_requests.TryRead(ref data))
        {
            return null;
        }

        var words = _requests.Strings;
        if (_requests.Type != '*' || words.Count == 0)
        {
            throw new InvalidDataException("it does not speak the protocol of Redis");
        }

        var command = words[0].ToUpperInvariant();
        if (command is "MONITOR" or "SYNC" or "PSYNC" || (command == "CLIENT" && IsWord(words, 1, "REPLY")))
        {
            throw new InvalidDataException($"it uses {command}");
        }

        _commandCount++;
        if (_requests.Script is { } script)
        {
            protocol.Scripts.Add(script);
        }

        FollowDatabase(command, words);
        _usesResp3 |= command == "HELLO" && IsWord(words, 1, "3");
        if (command.EndsWith("SUBSCRIBE", StringComparison.Ordinal))
        {
            // RESP2 has no way to tell replies from messages afterwards.
            _isSubscribed = !_usesResp3;
            return NeedsWholeRequests && !command.Contains("UNSUB", StringComparison.Ordinal)
                ? CreateSubscription(command, words)
                : ProtocolRequest.Passing;
        }

        if (_isSubscribed)
        {
            return CommandKinds.GetKind(command) == RequestKind.Session
                ? ProtocolRequest.Passing
                : throw new InvalidDataException("it sends commands after a subscription");
        }

        var effect = FindRowlessEffect(command, words);
        return ReadTransactionCommand(command, words, effect) ?? CreateRequest(command, words, effect);
    }

    public override ProtocolResponse? ReadResponse(ref ReadOnlySpan<byte> data, ProtocolRequest? request)
    {
        _responses.MaxElements = Math.Max(_outcomes.Count, ScanReplyLength);
        while (_responses.TryRead(ref data))
        {
            if (request is RedisRequest own && _responses.Type != '>')
            {
                return CreateResponse(own);
            }
        }

        return null;
    }

    public byte[] Amend(ProtocolRequest request, byte[] bytes) => Lockout?.Refuse(request) ?? bytes;

    public ReadOnlySpan<byte> AmendResponse(ReadOnlySpan<byte> data) => Lockout!.ReplaceReplies(data);

    /// <summary>StackExchange.Redis uses a key and a channel of its own, and tries a write if it may not ask for the role.</summary>
    private static bool IsOfDriver(IReadOnlyList<string> words) =>
        (words.Count > 1 && words[1].StartsWith("__Booksleeve_", StringComparison.Ordinal))
        || words is ["SET", _, "replica-read-only" or "replica_read_only" or "slave-read-only", "PX", "1", "NX"];

    private static bool IsWord(IReadOnlyList<string> words, int index, string word) =>
        index < words.Count && words[index].Equals(word, StringComparison.OrdinalIgnoreCase);

    private static string GetName(string command, IReadOnlyList<string> words)
    {
        var keyIndex = 1;
        if (command.StartsWith("EVAL", StringComparison.Ordinal))
        {
            // A client sends the text of a script first, and only its hash later.
            (command, keyIndex) = ("EVAL", 3);
        }
        else if (command is "XREAD" or "XREADGROUP")
        {
            keyIndex = words.TakeWhile(word => !word.Equals("STREAMS", StringComparison.OrdinalIgnoreCase)).Count() + 1;
        }

        return keyIndex < words.Count ? $"{command} {RequestNames.Generalize(words[keyIndex])}" : command;
    }

    private static string Shorten(string word)
    {
        if (CommandStatements.IsBinary(word))
        {
            return "(binary)";
        }

        return RequestNames.Cut(word, MaxShownLength).ReplaceLineEndings(" ");
    }

    private static IReadOnlyList<RequestStatement> ReadUnknown() => [new RequestStatement(StatementOperation.Unknown)];

    private static IReadOnlyList<RequestStatement> ReadCommit() =>
        [new RequestStatement(StatementOperation.Commit) { AreTablesComplete = true, Shape = "EXEC" }];

    private void FollowDatabase(string command, IReadOnlyList<string> words)
    {
        if (command == "SELECT" && words.Count > 1 && int.TryParse(words[1], CultureInfo.InvariantCulture, out var number))
        {
            Database = number.ToString(CultureInfo.InvariantCulture);
        }
        else if (command == "RESET")
        {
            Database = "0";
        }
    }

    private Func<IReadOnlyList<RequestStatement>> ReadWithKeysLater(string command, IReadOnlyList<string> words)
    {
        return NeedsDetails ? Capture(command, [.. words, .. _requests.FurtherStrings], GetRoles(command)) : ReadUnknown;

        static Func<IReadOnlyList<RequestStatement>> Capture(string name, string[] all, StatementRoles roles) =>
            () => [CommandStatements.ReadWithKeys(name, all) with { Roles = roles }];
    }

    private Func<IReadOnlyList<RequestStatement>> ReadLater(string command, IReadOnlyList<string> words)
    {
        return NeedsDetails ? Capture(command, [.. words]) : ReadUnknown;

        static Func<IReadOnlyList<RequestStatement>> Capture(string name, string[] copy) => () => [CommandStatements.Read(name, copy)];
    }

    private StatementRoles GetRoles(string command)
    {
        var login = _commandCount == 1 ? StatementRoles.Login | StatementRoles.Authentication : StatementRoles.None;
        return command == "PING" ? login | StatementRoles.Ping : login;
    }

    private RedisRequest CreateSubscription(string command, IReadOnlyList<string> words)
    {
        var statement = new RequestStatement(StatementOperation.Session)
        {
            Source = string.Join(' ', words),
            Roles = GetRoles(command) | (IsOfDriver(words) ? StatementRoles.None : StatementRoles.Subscription),
            Subjects = [.. words.Skip(1), .. _requests.FurtherStrings],
        };
        return new RedisRequest(RequestKind.Session, command)
        {
            Command = command,
            HasResponse = false,
            IsOnlyRecorded = true,
            ReadStatements = () => [statement],
        };
    }

    private RedisRequest CreateRequest(string command, IReadOnlyList<string> words, string? effect)
    {
        var kind = CommandKinds.GetKind(command);
        if (kind == RequestKind.Session || IsOfDriver(words))
        {
            // The arguments may be a password.
            var roles = GetRoles(command);
            return new RedisRequest(RequestKind.Session, command)
            {
                Command = command,
                IsIndependent = !CommandKinds.UsesConnectionState(command),
                ReadStatements = () => [new RequestStatement(StatementOperation.Session) { Roles = roles }],
            };
        }

        var mayWait = CommandKinds.MayWait(command, words);
        return new RedisRequest(kind, GetName(command, words))
        {
            Command = command,
            Argument = words.ElementAtOrDefault(1),
            Text = string.Join(' ', words.Select(Shorten)),
            MayHaveEffect = kind == RequestKind.Write,
            MayWait = mayWait,
            Footprint = CommandKinds.GetFootprint(command, words),
            IsIndependent = !mayWait && !CommandKinds.UsesConnectionState(command),
            ScanWidth = command is "HSCAN" or "ZSCAN" && !ScansOnlyNames() ? 2 : 1,
            IsConditional = CommandKinds.IsConditional(command, words),
            EffectsWithoutRows = effect is null ? [] : [effect],
            ReadStatements = ReadLater(command, words),
            ReadNewStatements = ReadWithKeysLater(command, words),
        };
    }

    private string? FindRowlessEffect(string command, IReadOnlyList<string> words)
    {
        var sendsPublishingScript = _requests.Script is { } script && protocol.PublishingScripts.Add(script);
        return command switch
        {
            "PUBLISH" or "SPUBLISH" or "FT.CREATE" or "FT.ALTER" or "FT.DROPINDEX" => GetName(command, words),
            "EVAL" when sendsPublishingScript => ScriptEffect,
            "EVALSHA" when words.Count > 1 && protocol.PublishingScripts.Contains(words[1]) => ScriptEffect,
            _ => null,
        };
    }

    /// <returns>Null for a command outside of a transaction.</returns>
    private RedisRequest? ReadTransactionCommand(string command, IReadOnlyList<string> words, string? effect)
    {
        if (command == "MULTI")
        {
            _queuedWrites = [];
            _queuedEffects.Clear();
            _queuedCommands.Clear();
            _queuedNames.Clear();
        }

        if (_queuedWrites is not { } writes)
        {
            return null;
        }

        if (command is "EXEC" or "DISCARD" or "RESET")
        {
            _queuedWrites = null;
        }

        if (command == "EXEC")
        {
            return CreateCommit(writes);
        }

        if (_queuedNames.Count < MaxQueuedCommands)
        {
            _queuedNames.Add(command);
        }

        if (effect is not null && _queuedEffects.Count < MaxNames && !_queuedEffects.Contains(effect))
        {
            _queuedEffects.Add(effect);
        }

        var name = GetName(command, words);
        if (CommandKinds.GetKind(command) == RequestKind.Write && writes.Count < MaxNames && !writes.Contains(name))
        {
            writes.Add(name);
        }

        var readStatements = ReadLater(command, words);
        if (command != "MULTI" && _queuedCommands.Count <= MaxQueuedCommands)
        {
            _queuedCommands.Add(_queuedCommands.Count < MaxQueuedCommands ? readStatements : ReadUnknown);
        }

        var isQueued = command is not ("MULTI" or "DISCARD" or "RESET");
        return new RedisRequest(RequestKind.Session, command)
        {
            Command = command,
            Argument = words.ElementAtOrDefault(1),
            IsQueued = isQueued,
            IsDeferred = isQueued,
            TransactionKey = writes,
            ReadStatements = readStatements,
            ReadNewStatements = ReadWithKeysLater(command, words),
        };
    }

    /// <summary>The server runs the queued commands only when it gets EXEC.</summary>
    private Func<IReadOnlyList<RequestStatement>> ReadQueueLater()
    {
        var commands = _queuedCommands.ToList();
        return () => [.. commands.SelectMany(read => read()), .. ReadCommit()];
    }

    private RedisRequest CreateCommit(List<string> writes)
    {
        var isWrite = writes.Count > 0;
        return new RedisRequest(isWrite ? RequestKind.Write : RequestKind.Read, isWrite ? $"EXEC ({string.Join(", ", writes)})" : "EXEC")
        {
            Command = "EXEC",
            TransactionKey = writes,
            MayHaveEffect = isWrite,
            IsConditional = isWrite,
            EffectsWithoutRows = isWrite ? [.. _queuedEffects] : [],
            QueuedCommands = [.. _queuedNames],
            ReadStatements = ReadQueueLater(),
            ReadNewStatements = ReadCommit,
        };
    }

    /// <summary>The command, its key and its cursor are three words. Every option but NOVALUES and NOSCORES adds two.</summary>
    private bool ScansOnlyNames() => new RespHead(_requests.Type, _requests.Header).Length % 2 == 0;

    private ProtocolResponse CreateResponse(RedisRequest request)
    {
        var reply = new RespHead(_responses.Type, _responses.Header);
        var (type, header) = reply;
        var outcomes = _outcomes.Read(request, reply, _responses.Elements);
        HasTransactionFailed = request.IsQueued && (HasTransactionFailed || reply.ErrorCode is not null);
        if (reply.ErrorCode is { } code)
        {
            // A script keeps what it has written before its error.
            var isScript = request.Name.Split(' ')[0] is "EVAL" or "FCALL";
            return new ProtocolResponse($"error {code}")
            {
                ErrorCode = code,
                StatementOutcomes = outcomes,
                HasEffect = request.MayHaveEffect && isScript && code != "NOSCRIPT",
            };
        }

        var isEmpty = reply.IsNull || (type is ':' or '*' or '~' or '%' && header == "0");
        var value = type switch
        {
            _ when reply.IsNull => "nil",
            '$' or '=' => _responses.Strings[0],
            '*' or '~' or '%' => $"{header} values",
            _ => header,
        };
        return new ProtocolResponse(Shorten(value))
        {
            // A stored value may look like an error or a count.
            ErrorCode = null,
            RowCount = reply.CountValues(request.Command),
            PageRowCount = RespHead.IsScan(request.Command) && _responses.Elements is [_, var page]
                ? page.Length / request.ScanWidth
                : null,
            IsRowCountMisleading = reply.NestsValues(request.Command),
            MayHaveUncountedRows = request.QueuedCommands.Any(RespHead.IsScan),
            Number = long.TryParse(value, CultureInfo.InvariantCulture, out var number) ? number : null,
            StatementOutcomes = outcomes,
            HasEffect = request.MayHaveEffect && !(request.IsConditional && isEmpty),
        };
    }
}
