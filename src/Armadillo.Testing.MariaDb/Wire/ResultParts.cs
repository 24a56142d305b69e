namespace Armadillo.Testing.MariaDb.Wire;

/// <summary>Tells an injection what the packets of a response are. See https://mariadb.com/kb/en/result-set-packets/.</summary>
/// <param name="sendsEof">Whether a packet marks the end of the columns.</param>
internal sealed class ResultParts(bool sendsEof)
{
    private bool _isInResult;
    private long _remainingHeaders;

    public ResultPart Read(PacketScanner packet)
    {
        var payload = packet.Payload;
        var marker = payload.IsEmpty || packet.IsHuge ? 1 : payload[0];
        if (marker == 0xFF)
        {
            var isProgress = payload is [_, 0xFF, 0xFF, ..];
            return isProgress ? ResultPart.Header : ResultPart.Error;
        }

        if (!_isInResult)
        {
            // MariaDB adds a flag that says whether the client has the definitions of the columns already.
            var columns = PacketScanner.TakeNumber(ref payload);
            _remainingHeaders = (payload is [0] ? 0 : columns) + (sendsEof ? 1 : 0);
            _isInResult = columns > 0;
            return _isInResult ? ResultPart.Header : ResultPart.End;
        }

        if (_remainingHeaders-- > 0)
        {
            return ResultPart.Header;
        }

        _isInResult = marker != 0xFE;
        return _isInResult ? ResultPart.Row : ResultPart.End;
    }
}

internal enum ResultPart
{
    /// <summary>What precedes the rows, or a report of progress.</summary>
    Header,
    Row,

    /// <summary>The last packet of a statement that has succeeded.</summary>
    End,
    Error,
}
