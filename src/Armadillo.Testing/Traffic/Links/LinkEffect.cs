namespace Armadillo.Testing.Links;

/// <summary>
/// What a fault does to one direction of one connection. It may discard data when that arrives, and hold it back before it is delivered.
/// </summary>
internal abstract class LinkEffect
{
    /// <summary>Whether a new connection is kept from the server.</summary>
    public virtual bool HoldsNewConnection => false;

    /// <summary>Whether it has discarded data without ending the connection.</summary>
    public virtual bool HasLeftGap => false;

    /// <summary>Maximum number of bytes of the next delivery.</summary>
    public virtual int MaxDeliverySize => int.MaxValue;

    /// <summary>Sees what the sender has sent, and decides what goes on. Default: all data is affected, and everything goes on.</summary>
    /// <param name="kind">Data, or the end of the stream.</param>
    /// <param name="count">Number of bytes.</param>
    /// <param name="admission">What goes on; other effects may have limited it already.</param>
    /// <returns>The number of affected bytes; null when the connection is not affected by this.</returns>
    public virtual long? OnArrival(LinkChunkKind kind, int count, ref LinkAdmission admission) => count > 0 ? count : null;

    /// <summary>Returns how long a chunk takes. The delays of all effects add up.</summary>
    public virtual TimeSpan GetDelay(LinkChunk chunk) => TimeSpan.Zero;

    /// <summary>Postpones the next delivery, whose size is decided.</summary>
    public virtual void Postpone(ref LinkDelivery delivery)
    {
    }

    /// <summary>Learns how much was delivered.</summary>
    public virtual void OnDelivered(LinkDelivery delivery, TimeSpan now)
    {
    }
}

/// <summary>What goes on of something that has arrived.</summary>
/// <param name="Count">Number of bytes, from the beginning.</param>
/// <param name="Ending">The end of the stream that follows them; null for none.</param>
internal record struct LinkAdmission(int Count, LinkChunkKind? Ending)
{
    /// <summary>Time until the end of the stream.</summary>
    public TimeSpan EndingDelay { get; set; }
}

/// <summary>The next part of the oldest chunk.</summary>
/// <param name="Count">Number of bytes; zero for the end of the stream.</param>
/// <param name="Due">When it may be delivered; <see cref="TimeSpan.MaxValue"/> when the link is blocked.</param>
internal record struct LinkDelivery(int Count, TimeSpan Due)
{
    public void PostponeTo(TimeSpan time) => Due = time > Due ? time : Due;
}
