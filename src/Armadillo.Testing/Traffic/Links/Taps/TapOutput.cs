using System.Buffers;

namespace Armadillo.Testing.Links;

/// <summary>What a tap has let pass in one direction, until it goes into the pipe.</summary>
internal sealed class TapOutput(LinkDirections direction)
{
    private LinkChunkKind? _ending;

    public ArrayBufferWriter<byte> Bytes { get; } = new();

    /// <summary>Whether the sender will send nothing more.</summary>
    public bool HasEnded { get; private set; }

    public void End(LinkChunkKind ending)
    {
        HasEnded = true;
        _ending = ending;
    }

    public void Flush(ITapOwner owner)
    {
        if (Bytes.WrittenCount > 0)
        {
            owner.Forward(direction, LinkChunkKind.Data, Bytes.WrittenSpan);
            Bytes.ResetWrittenCount();
        }
    }

    public void ForwardEnding(ITapOwner owner)
    {
        if (_ending is { } ending)
        {
            _ending = null;
            owner.Forward(direction, ending, []);
        }
    }
}
