using System.Buffers.Binary;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>Both ends of a channel count its publishes, and the broker falls behind when a failure point withholds one.</summary>
internal sealed class Confirmations
{
    /// <summary>For each of the broker's numbers at which the difference grows, the difference from there on.</summary>
    private readonly List<(long First, long Difference)> _steps = [];
    private long _count;

    /// <returns>The client's number for a new publish.</returns>
    public long Count() => ++_count;

    public void Withhold(long number) => _steps.Add((number - _steps.Count, _steps.Count + 1));

    /// <summary>Replaces the broker's number in the arguments of a confirmation with the client's.</summary>
    public void Renumber(Span<byte> arguments)
    {
        var number = BinaryPrimitives.ReadInt64BigEndian(arguments);
        BinaryPrimitives.WriteInt64BigEndian(arguments, number + _steps.FindLast(step => step.First <= number).Difference);
    }
}

/// <summary>A publish outside of a transaction.</summary>
internal sealed class Publication(string name) : ProtocolRequest(RequestKind.Write, name)
{
    /// <summary>The number under which its client expects the confirmation; null for none.</summary>
    public long? Number { get; init; }
}
