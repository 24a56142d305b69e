namespace Armadillo.Testing.Links;

/// <summary>Discards all data, and the end of a stream that has lost some.</summary>
/// <param name="closeAfter">Time from the first loss until the connection is closed; null for never.</param>
internal sealed class DropEffect(TimeSpan? closeAfter) : LinkEffect
{
    private bool _hasDropped;

    /// <summary>Whether it also discards the end of a stream that has lost nothing.</summary>
    public bool DropsEveryEnd { get; init; }

    public override bool HasLeftGap => _hasDropped;

    public override long? OnArrival(LinkChunkKind kind, int count, ref LinkAdmission admission)
    {
        if (count == 0 && !_hasDropped && !DropsEveryEnd)
        {
            // A client that cancels a command waits until the server closes a second connection, on which it never responds.
            return null;
        }

        _hasDropped = true;
        admission = new LinkAdmission(0, closeAfter is null ? null : LinkChunkKind.Cut) { EndingDelay = closeAfter ?? TimeSpan.Zero };
        return count;
    }
}

/// <summary>Discards all data, and leaves the end of the stream alone.</summary>
internal sealed class MuteEffect : LinkEffect
{
    private bool _hasDropped;

    public override bool HasLeftGap => _hasDropped;

    public override long? OnArrival(LinkChunkKind kind, int count, ref LinkAdmission admission)
    {
        _hasDropped |= count > 0;
        admission.Count = 0;
        return count;
    }
}

/// <summary>Lets a number of bytes pass, and ends the connection when there are more.</summary>
/// <param name="limit">The number of bytes.</param>
/// <param name="ending">How the connection ends.</param>
internal sealed class CutEffect(long limit, LinkChunkKind ending) : LinkEffect
{
    private long _remaining = limit;

    public override long? OnArrival(LinkChunkKind kind, int count, ref LinkAdmission admission)
    {
        var passed = (int)Math.Min(count, _remaining);
        _remaining -= passed;
        if (passed == count)
        {
            return null;
        }

        admission = new LinkAdmission(Math.Min(admission.Count, passed), ending);
        return count - passed;
    }
}
