using System.Text;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>What a reader remembers of one channel: its consumers, deliveries and transaction, and the message being sent.</summary>
internal sealed class AmqpChannel(ushort number)
{
    private const int MaxNames = 6;

    /// <summary>What the next commit makes last; null when the channel has no transactions.</summary>
    private List<ProtocolRequest>? _uncommitted;

    private ContentBuffer? _uncommittedMessages;

    public ushort Number => number;

    /// <summary>Whether the broker ignores what still arrives.</summary>
    public bool IsClosedByBroker { get; set; }

    public bool HasTransactions => _uncommitted is not null;

    /// <summary>Null when the broker confirms no publishes.</summary>
    public Confirmations? Confirmations { get; set; }

    public Deliveries Deliveries { get; private set; } = new();

    public int ConsumerCount { get; set; }

    /// <summary>The name of the publish whose content is being sent.</summary>
    public string Publish { get; set; } = "publish";

    /// <summary>The same with the whole names of the exchange and the routing key.</summary>
    public string Destination { get; set; } = "publish";

    /// <summary>Its exchange and its routing key, unless they are empty.</summary>
    public IReadOnlyList<string> Route { get; set; } = [];

    /// <summary>The properties of that message.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Properties { get; set; } = [];

    /// <summary>Its content so far.</summary>
    public ContentBuffer Body { get; set; } = new();

    public long MissingBytes { get; set; }

    public void Close()
    {
        ConsumerCount = 0;
        Deliveries = new Deliveries();
        Body = new ContentBuffer();
        (_uncommitted, _uncommittedMessages) = (null, null);
    }

    /// <returns>The effect of an acknowledgement or a rejection.</returns>
    public ProtocolRequest Settle(string name, long tag, bool isMultiple)
    {
        var brokersTag = Deliveries.FindBrokersTag(tag, isMultiple);
        var receiver = Deliveries.Settle(tag, isMultiple);
        var queue = receiver?.Queue ?? "";
        var pattern = $"{name} {RequestNames.Generalize(queue)}".TrimEnd();
        var text = isMultiple ? $"{pattern} (multiple)" : pattern;
        return Apply(new Settlement(name)
        {
            Tag = brokersTag,
            IsMultiple = isMultiple,
            Receiver = receiver,
            Text = text,
            ShortText = text,
            Pattern = pattern,
            MayHaveEffect = true,
            HasResponse = false,
            Footprint = new RequestFootprint([], []) { IsComplete = true },
            ReadStatements = () => AmqpStatements.Settle(queue),
        });
    }

    public ProtocolRequest EndPublish()
    {
        var route = Route;
        return Apply(new Publication(Publish)
        {
            Number = Confirmations?.Count(),
            MayHaveEffect = true,
            HasResponse = false,
            Content = Body.ToString(),
            Destination = Destination,
            Headers = Properties,
            ReadStatements = () => AmqpStatements.Publish(route),
        });
    }

    public void BeginTransaction() => (_uncommitted, _uncommittedMessages) = ([], null);

    public ProtocolRequest Rollback()
    {
        var request = WithoutEffect(new ProtocolRequest(RequestKind.Session, "rollback") { ReadStatements = AmqpStatements.Rollback });
        BeginTransaction();
        return request;
    }

    /// <summary>Returns a request that changes nothing yet, so that only recordings see it.</summary>
    public ProtocolRequest WithoutEffect(ProtocolRequest request) => new(RequestKind.Session, request.Name)
    {
        IsOnlyRecorded = true,
        HasResponse = false,
        TransactionKey = _uncommitted,
        Content = request.Content,
        Destination = request.Destination,
        Headers = request.Headers,
        ReadStatements = request.ReadStatements,
    };

    public ProtocolRequest Commit()
    {
        if (_uncommitted is not [_, ..] effects)
        {
            return WithoutEffect(new ProtocolRequest(RequestKind.Session, "commit") { ReadStatements = AmqpStatements.Commit });
        }

        var messages = _uncommittedMessages?.ToString();
        BeginTransaction();
        var names = effects.Select(effect => effect.Name).Distinct().Take(MaxNames);
        return new ProtocolRequest(RequestKind.Write, $"commit ({string.Join(", ", names)})")
        {
            MayHaveEffect = true,
            HasResponse = false,
            Content = messages,
            TransactionKey = effects,
            ReadStatements = AmqpStatements.Commit,
        };
    }

    private ProtocolRequest Apply(ProtocolRequest effect)
    {
        if (_uncommitted is null)
        {
            return effect;
        }

        if (effect.Content is { } content)
        {
            _uncommittedMessages ??= new ContentBuffer();
            _uncommittedMessages.Append(Encoding.UTF8.GetBytes($"{effect.Destination} {content}\n"));
        }

        // A long transaction keeps its first effects, and one of each further name.
        var isNewName = _uncommitted.TrueForAll(other => other.Name != effect.Name);
        if (_uncommitted.Count < MaxNames || (isNewName && _uncommitted.Count < 2 * MaxNames))
        {
            _uncommitted.Add(effect);
        }

        return WithoutEffect(effect);
    }
}
