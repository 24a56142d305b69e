using System.Text;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>What a reader remembers of one channel: its consumers, deliveries and transaction, and the message being sent.</summary>
internal sealed class AmqpChannel
{
    private const int MaxNames = 6;
    private const int MaxEntries = 10_000;

    /// <summary>The queue of each consumer that acknowledges, by its tag.</summary>
    private readonly Dictionary<string, string> _consumers = [];

    /// <summary>The queue of each delivery that is not acknowledged.</summary>
    private readonly Dictionary<long, string> _deliveries = [];

    /// <summary>The queue of the consumer that the broker has not confirmed yet.</summary>
    private string? _newConsumer;

    /// <summary>What the next commit makes last; null when the channel has no transactions.</summary>
    private List<ProtocolRequest>? _uncommitted;

    private ContentBuffer? _uncommittedMessages;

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

    /// <summary>The queue of the last <c>basic.get</c>; null when its message needs no acknowledgement.</summary>
    public string? QueueOfGet { get; set; }

    /// <param name="queue">Its queue.</param>
    /// <param name="tag">Its tag; empty when the broker chooses it.</param>
    /// <param name="acknowledges">Whether its deliveries need an acknowledgement.</param>
    public void AddConsumer(string queue, string tag, bool acknowledges)
    {
        _newConsumer = acknowledges ? queue : null;
        NameConsumer(tag);
    }

    public void NameConsumer(string tag)
    {
        if (_newConsumer is not null && _consumers.Count < MaxEntries)
        {
            _consumers[tag] = _newConsumer;
        }
    }

    /// <param name="consumer">The tag of the consumer; null for the response to a <c>basic.get</c>.</param>
    /// <param name="number">The delivery tag.</param>
    public void AddDelivery(string? consumer, long number)
    {
        var queue = consumer is null ? QueueOfGet : _consumers.GetValueOrDefault(consumer);
        if (queue is not null && _deliveries.Count < MaxEntries)
        {
            _deliveries[number] = queue;
        }
    }

    /// <returns>The effect of an acknowledgement or a rejection.</returns>
    public ProtocolRequest Settle(string name, long number, bool isMultiple)
    {
        _deliveries.Remove(number, out var queue);
        if (isMultiple)
        {
            _deliveries.Keys.Where(other => other < number || number == 0).ToList().ForEach(other => _deliveries.Remove(other));
        }

        var pattern = $"{name} {queue}".TrimEnd();
        var text = isMultiple ? $"{pattern} (multiple)" : pattern;
        return Apply(new ProtocolRequest(RequestKind.Write, name)
        {
            Text = text,
            ShortText = text,
            Pattern = pattern,
            MayHaveEffect = true,
            HasResponse = false,
            Footprint = new RequestFootprint([], []) { IsComplete = true },
            ReadStatements = AmqpStatements.Write,
        });
    }

    public ProtocolRequest EndPublish()
    {
        var route = Route;
        return Apply(new ProtocolRequest(RequestKind.Write, Publish)
        {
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
