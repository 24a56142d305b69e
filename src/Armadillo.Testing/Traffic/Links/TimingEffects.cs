namespace Armadillo.Testing.Links;

/// <summary>Holds everything until the fault ends.</summary>
internal sealed class BlockEffect : LinkEffect
{
    public override bool HoldsNewConnection => true;

    public override long? OnArrival(LinkChunkKind kind, int count, ref LinkAdmission admission) => count;

    public override void Postpone(ref LinkDelivery delivery) => delivery.PostponeTo(TimeSpan.MaxValue);
}

/// <summary>Delays everything. Each chunk has its own due time, so that a delay costs no throughput.</summary>
internal sealed class DelayEffect(TimeSpan delay, TimeSpan jitter) : LinkEffect
{
    public override TimeSpan GetDelay(LinkChunk chunk) => delay + (jitter * chunk.Jitter);
}

/// <summary>Delays the end of the stream.</summary>
internal sealed class CloseDelayEffect(TimeSpan delay) : LinkEffect
{
    public override long? OnArrival(LinkChunkKind kind, int count, ref LinkAdmission admission) => kind == LinkChunkKind.Data ? null : 0;

    public override TimeSpan GetDelay(LinkChunk chunk) => chunk.Kind == LinkChunkKind.Data ? TimeSpan.Zero : delay;
}

/// <summary>Delivers each part when a line of this speed would have carried it.</summary>
internal sealed class BandwidthEffect(long bytesPerSecond) : LinkEffect
{
    private const int PartsPerSecond = 50;

    /// <summary>How much lateness of timers is made up for. After a longer pause, that would be a burst.</summary>
    private static readonly TimeSpan _maxBacklog = TimeSpan.FromMilliseconds(50);

    private TimeSpan _freeAt;

    public override int MaxDeliverySize => (int)Math.Clamp(bytesPerSecond / PartsPerSecond, 1, int.MaxValue);

    public override void Postpone(ref LinkDelivery delivery)
    {
        if (delivery.Due != TimeSpan.MaxValue)
        {
            delivery.PostponeTo(_freeAt);
            delivery.Due += TimeSpan.FromSeconds((double)delivery.Count / bytesPerSecond);
        }
    }

    public override void OnDelivered(LinkDelivery delivery, TimeSpan now)
    {
        delivery.PostponeTo(now - _maxBacklog);
        _freeAt = delivery.Due;
    }
}

/// <summary>Delivers data in small parts, with a pause between them so that the receiver reads them one by one.</summary>
internal sealed class SliceEffect(int size, int variation, TimeSpan pause) : LinkEffect
{
    private int? _nextSize;
    private TimeSpan _nextAt;

    public override int MaxDeliverySize => _nextSize ?? size;

    public override long? OnArrival(LinkChunkKind kind, int count, ref LinkAdmission admission) => count > size - variation ? count : null;

    public override void Postpone(ref LinkDelivery delivery) => delivery.PostponeTo(_nextAt);

    public override void OnDelivered(LinkDelivery delivery, TimeSpan now)
    {
        _nextSize = (int)Math.Min(int.MaxValue, size + Random.Shared.NextInt64(-variation, variation + 1L));
        _nextAt = now + pause;
    }
}
