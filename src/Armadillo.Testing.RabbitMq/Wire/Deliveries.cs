namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>The consumers of one channel, and the deliveries that they have not acknowledged.</summary>
internal sealed class Deliveries
{
    private const int MaxEntries = 10_000;

    /// <summary>The consumers that acknowledge, by their tags.</summary>
    private readonly Dictionary<string, Receiver> _consumers = [];
    private readonly Dictionary<long, Receiver> _unacknowledged = [];

    /// <summary>The deliveries that a failure point has returned to their queue without the client's knowledge.</summary>
    private readonly HashSet<long> _returned = [];

    /// <summary>The queue of the consumer that the broker has not confirmed yet.</summary>
    private string? _newConsumer;

    private long _lastTaken;
    private long _lastAdded;

    /// <summary>The queue of the last <c>basic.get</c>; null when its message needs no acknowledgement.</summary>
    public string? QueueOfGet { get; set; }

    public void AddConsumer(Consume consume)
    {
        _newConsumer = consume.Acknowledges ? consume.Queue : null;
        NameConsumer(consume.Tag);
    }

    public void NameConsumer(string tag)
    {
        if (_newConsumer is not null && _consumers.Count < MaxEntries)
        {
            _consumers[tag] = new Receiver(_newConsumer, tag);
        }
    }

    public void OnCancelled(string tag) => _consumers.GetValueOrDefault(tag)?.IsCancelled = true;

    /// <param name="consumer">The tag of the consumer; null for the response to a <c>basic.get</c>.</param>
    /// <param name="number">The delivery tag.</param>
    public void Add(string? consumer, long number)
    {
        var receiver = (consumer, QueueOfGet) switch
        {
            ({ } tag, _) => _consumers.GetValueOrDefault(tag),
            (_, { } queue) => new Receiver(queue, consumerTag: null),
            _ => null,
        };
        if (receiver is not null && _unacknowledged.Count < MaxEntries)
        {
            _unacknowledged[number] = receiver;
            _lastAdded = number;
        }
    }

    /// <summary>Returns the queue of each unacknowledged delivery that no earlier call has returned.</summary>
    public List<string> TakeNew()
    {
        var first = _lastTaken + 1;
        _lastTaken = _lastAdded;
        return first > _lastAdded ? [] : [.. from entry in _unacknowledged where entry.Key >= first select entry.Value.Queue];
    }

    /// <summary>Returns the tag that the broker must get for one of the client; null if it has nothing left to settle.</summary>
    public long? FindBrokersTag(long number, bool isMultiple)
    {
        if (!_returned.Contains(number))
        {
            return number;
        }

        return isMultiple ? _unacknowledged.Keys.Where(other => other < number).Max(other => (long?)other) : null;
    }

    /// <returns>Null for an unknown delivery.</returns>
    public Receiver? Settle(long number, bool isMultiple)
    {
        _unacknowledged.Remove(number, out var receiver);
        if (isMultiple)
        {
            _unacknowledged.Keys.Where(other => other < number || number == 0).ToList().ForEach(other => _unacknowledged.Remove(other));
        }

        return receiver;
    }

    /// <summary>Notes that all deliveries of a consumer go back to their queue.</summary>
    /// <returns>Their tags.</returns>
    public List<long> Return(string consumer)
    {
        var numbers = _unacknowledged.Where(entry => entry.Value.ConsumerTag == consumer).Select(entry => entry.Key).ToList();
        numbers.ForEach(number => _unacknowledged.Remove(number));
        _returned.UnionWith(numbers);
        return numbers;
    }
}

/// <summary>A consumer, or without a tag a <c>basic.get</c>.</summary>
internal sealed class Receiver(string queue, string? consumerTag)
{
    public string Queue => queue;

    public string? ConsumerTag => consumerTag;

    public bool IsCancelled { get; set; }
}

/// <summary>The arguments of a <c>basic.consume</c>. Its tag is empty when the broker chooses it.</summary>
internal sealed record Consume(string Queue, string Tag, bool Acknowledges, bool IsConfirmed)
{
    public static Consume Read(ReadOnlySpan<byte> arguments)
    {
        var rest = arguments[sizeof(short)..];
        var queue = AmqpFrames.TakeString(ref rest);
        var tag = AmqpFrames.TakeString(ref rest);
        return new Consume(queue, tag, Acknowledges: (rest[0] & 2) == 0, IsConfirmed: (rest[0] & 8) == 0);
    }
}
