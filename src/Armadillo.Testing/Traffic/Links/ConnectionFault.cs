namespace Armadillo.Testing.Links;

/// <summary>A fault on one connection of its scope. It may have to wait for data before it applies.</summary>
/// <param name="fault">The fault.</param>
/// <param name="onAffected">Called when it affects the connection for the first time.</param>
internal sealed class ConnectionFault(LinkFault fault, Action onAffected)
{
    private LinkEffect? _requests;
    private LinkEffect? _responses;
    private bool _isActive;
    private bool _isCounted;

    /// <summary>The end of the last request, because the text that begins the fault may be split between two reads.</summary>
    private byte[] _lastBytes = [];

    public LinkFault Fault => fault;

    /// <summary>Whether data is missing from the stream, so that the connection cannot go on after the fault.</summary>
    public bool HasLeftGap => _requests?.HasLeftGap == true || _responses?.HasLeftGap == true;

    /// <summary>Returns what it does to a direction; null for nothing.</summary>
    public LinkEffect? GetEffect(LinkDirections direction) => direction == LinkDirections.Requests ? _requests : _responses;

    public void Activate()
    {
        _isActive = true;
        _requests = fault.Scope.Directions.HasFlag(LinkDirections.Requests) ? fault.CreateEffect() : null;
        _responses = fault.Scope.Directions.HasFlag(LinkDirections.Responses) ? fault.CreateEffect() : null;
    }

    /// <summary>Activates it if it has waited for this data.</summary>
    public void Observe(LinkDirections direction, ReadOnlySpan<byte> data)
    {
        if (_isActive)
        {
            return;
        }

        var isAwaited = fault.Scope.RequestText.IsEmpty
            ? fault.Scope.Directions.HasFlag(direction)
            : direction == LinkDirections.Requests && ContainsRequestText(data);
        if (isAwaited && fault.TryClaim())
        {
            Activate();
        }
    }

    /// <summary>Counts the connection as affected, and bytes of it.</summary>
    public void Count(long bytes)
    {
        fault.AddAffectedBytes(bytes);
        if (!_isCounted)
        {
            _isCounted = true;
            onAffected();
        }
    }

    private bool ContainsRequestText(ReadOnlySpan<byte> data)
    {
        var text = fault.Scope.RequestText.Span;
        byte[] bytes = [.. _lastBytes, .. data];
        _lastBytes = bytes[^Math.Min(bytes.Length, text.Length - 1)..];
        for (var rest = bytes.AsSpan(); rest.IndexOf(text) is >= 0 and var index; rest = rest[(index + 1)..])
        {
            // A transaction begins with READ COMMITTED, which is no COMMIT.
            var end = index + text.Length;
            if (end == rest.Length || !char.IsAsciiLetter((char)text[^1]) || !char.IsAsciiLetter((char)rest[end]))
            {
                return true;
            }
        }

        return false;
    }
}
