using System.Net.Sockets;

namespace Armadillo.Testing.Links;

/// <summary>
/// One direction of a connection. Without faults, data goes straight on, and nothing more is read until the receiver has taken it. With
/// faults, data is held up to a limit.
/// </summary>
/// <param name="direction">Which direction it is.</param>
/// <param name="faults">The faults of the connection.</param>
/// <param name="loop">Has the clock.</param>
internal sealed class LinkPipe(LinkDirections direction, List<ConnectionFault> faults, LinkLoop loop)
{
    /// <summary>Maximum of held data.</summary>
    public const int Capacity = 4 * 1024 * 1024;

    /// <summary>Memory of a chunk beside its bytes, so that many small ones are limited too.</summary>
    private const int Overhead = 128;

    /// <summary>After so many parts, other connections have their turn.</summary>
    private const int MaxSendsInRow = 64;

    private readonly Queue<LinkChunk> _chunks = new();
    private int _size;

    /// <summary>Whether the end of the stream is decided, so that everything that still arrives is discarded.</summary>
    private bool _isSealed;

    public LinkDirections Direction => direction;

    /// <summary>Whether the sender has closed its direction.</summary>
    public bool HasSenderEnded { get; private set; }

    /// <summary>How it has ended for the receiver; null while it goes on.</summary>
    public LinkChunkKind? Ending { get; private set; }

    /// <summary>Whether the receiver accepts no more data.</summary>
    public bool IsRefused { get; private set; }

    /// <summary>Whether something has arrived and was not delivered yet.</summary>
    public bool HoldsData => _chunks.Count > 0;

    /// <summary>When the oldest bytes that were not delivered yet have arrived; null when there are none.</summary>
    public TimeSpan? HoldsBytesSince => _chunks.TryPeek(out var chunk) && chunk.Kind == LinkChunkKind.Data ? chunk.ArrivedAt : null;

    public bool WantsToRead => !HasSenderEnded && !IsRefused && (_chunks.Count == 0 || (faults.Count > 0 && _size < Capacity));

    /// <summary>Whether data is due, and waits for the receiver.</summary>
    public bool WantsToWrite { get; private set; }

    /// <summary>When held data becomes due; null when no data waits for a time.</summary>
    public TimeSpan? NextDue { get; private set; }

    /// <summary>When data that a fault had held was last delivered, as a timestamp of the system; null for never.</summary>
    public long? LastLateDelivery { get; private set; }

    /// <summary>Takes what has arrived from the sender.</summary>
    /// <param name="kind">Data, or the end of the stream.</param>
    /// <param name="data">The bytes; valid during the call.</param>
    /// <param name="receiver">Null while it is not connected.</param>
    public void Add(LinkChunkKind kind, ReadOnlySpan<byte> data, LinkSocket? receiver)
    {
        HasSenderEnded = kind != LinkChunkKind.Data;
        var admission = new LinkAdmission(data.Length, HasSenderEnded ? kind : null);
        var isAffected = false;
        foreach (var fault in faults)
        {
            if (fault.GetEffect(direction)?.OnArrival(kind, data.Length, ref admission) is { } affectedBytes)
            {
                fault.Count(affectedBytes);
                isAffected = true;
            }
        }

        if (_isSealed)
        {
            return;
        }

        data = data[..admission.Count];
        if (faults.Count == 0 && _chunks.Count == 0 && receiver is not null && !data.IsEmpty)
        {
            data = data[Send(data, receiver)..];
        }

        if (!data.IsEmpty && !IsRefused)
        {
            Hold(new LinkChunk(LinkChunkKind.Data, loop.Now) { Bytes = data.ToArray(), IsLate = isAffected });
        }

        if (admission.Ending is { } ending)
        {
            _isSealed = true;
            Hold(new LinkChunk(ending, loop.Now + admission.EndingDelay));
        }
    }

    /// <summary>Delivers what is due, as far as the receiver takes it.</summary>
    public void Deliver(LinkSocket receiver)
    {
        (WantsToWrite, NextDue) = (false, null);
        for (var sends = 0; _chunks.TryPeek(out var chunk); sends++)
        {
            var (delivery, now) = (PlanDelivery(chunk), loop.Now);
            if (delivery.Due > now)
            {
                NextDue = delivery.Due == TimeSpan.MaxValue ? null : delivery.Due;
                return;
            }

            if (chunk.Kind != LinkChunkKind.Data)
            {
                IsRefused = chunk.Kind == LinkChunkKind.End && !receiver.TryShutDown(SocketShutdown.Send);
                Ending = chunk.Kind;
                Discard();
                return;
            }

            delivery.Count = sends < MaxSendsInRow ? Send(chunk.Bytes.Span[..delivery.Count], receiver) : 0;
            if (delivery.Count == 0)
            {
                WantsToWrite = !IsRefused;
                return;
            }

            Remove(chunk, delivery, now);
        }
    }

    /// <summary>Discards what is held, and everything that still arrives.</summary>
    public void Discard()
    {
        _chunks.Clear();
        (_size, _isSealed, WantsToWrite, NextDue) = (0, true, false, null);
    }

    private LinkDelivery PlanDelivery(LinkChunk chunk)
    {
        var delivery = new LinkDelivery(chunk.Bytes.Length, chunk.ArrivedAt);
        foreach (var fault in faults)
        {
            if (fault.GetEffect(direction) is { } effect)
            {
                delivery.Due += effect.GetDelay(chunk);
                delivery.Count = Math.Min(delivery.Count, effect.MaxDeliverySize);
            }
        }

        foreach (var fault in faults)
        {
            fault.GetEffect(direction)?.Postpone(ref delivery);
        }

        return delivery;
    }

    /// <returns>The number of bytes that the receiver has taken.</returns>
    private int Send(ReadOnlySpan<byte> data, LinkSocket receiver)
    {
        var count = receiver.Socket.Send(data, SocketFlags.None, out var error);
        if (error is not (SocketError.Success or SocketError.WouldBlock))
        {
            IsRefused = true;
            Discard();
            return 0;
        }

        return count;
    }

    private void Hold(LinkChunk chunk)
    {
        _chunks.Enqueue(chunk);
        _size += chunk.Bytes.Length + Overhead;
    }

    private void Remove(LinkChunk chunk, LinkDelivery delivery, TimeSpan now)
    {
        foreach (var fault in faults)
        {
            fault.GetEffect(direction)?.OnDelivered(delivery, now);
        }

        LastLateDelivery = chunk.IsLate ? TimeProvider.System.GetTimestamp() : LastLateDelivery;
        chunk.Bytes = chunk.Bytes[delivery.Count..];
        _size -= delivery.Count;
        if (chunk.Bytes.IsEmpty)
        {
            _chunks.Dequeue();
            _size -= Overhead;
        }
    }
}

/// <summary>Kind of a chunk.</summary>
internal enum LinkChunkKind
{
    /// <summary>Bytes.</summary>
    Data,

    /// <summary>The sender will send nothing more.</summary>
    End,

    /// <summary>The connection is reset.</summary>
    Reset,

    /// <summary>A fault closes the connection normally, in both directions.</summary>
    Cut,
}

/// <summary>Held data, or the end of the stream.</summary>
internal sealed class LinkChunk(LinkChunkKind kind, TimeSpan arrivedAt)
{
    public LinkChunkKind Kind => kind;

    public TimeSpan ArrivedAt => arrivedAt;

    /// <summary>What is not delivered yet.</summary>
    public ReadOnlyMemory<byte> Bytes { get; set; }

    /// <summary>Whether a fault holds it, and not only a slow receiver.</summary>
    public bool IsLate { get; init; }

    /// <summary>Its share of a jitter, from -1 to 1.</summary>
    public double Jitter { get; } = (Random.Shared.NextDouble() * 2) - 1;
}
