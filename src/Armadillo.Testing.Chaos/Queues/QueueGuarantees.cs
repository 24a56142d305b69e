namespace Armadillo.Testing.Chaos;

/// <summary>The delivery guarantees of a queue. Delivering a message that was never published is always a violation.</summary>
[Flags]
public enum QueueGuarantees
{
    /// <summary>Every acknowledged message is delivered.</summary>
    AtLeastOnce = 1,

    /// <summary>No message is delivered twice.</summary>
    AtMostOnce = 2,

    /// <summary>Every acknowledged message is delivered, and none twice.</summary>
    ExactlyOnce = AtLeastOnce | AtMostOnce,

    /// <summary>The messages of one key are first delivered in the order of their publishing. A redelivery may come later.</summary>
    OrderedByKey = 4,
}
