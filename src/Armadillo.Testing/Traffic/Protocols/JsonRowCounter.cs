using System.Text;

namespace Armadillo.Testing.Protocols;

/// <summary>
/// Counts the elements of an array in a JSON object that arrives in slices. Unlike <c>Utf8JsonReader</c>, it needs no whole token.
/// </summary>
/// <param name="member">The name of the array, in ASCII.</param>
internal sealed class JsonRowCounter(string member)
{
    private readonly StringBuilder _lastString = new();
    private int _depth;
    private long _count;
    private bool _isInString;
    private bool _isEscaped;
    private bool _isInRows;
    private bool _isDone;

    /// <summary>Null until the array has ended, and for anything but JSON.</summary>
    public long? Count { get; private set; }

    public void Append(ReadOnlySpan<byte> data)
    {
        for (var index = 0; index < data.Length && !_isDone; index++)
        {
            var character = (char)data[index];
            if (_isInString)
            {
                ReadInString(character);
            }
            else if (character is not (' ' or '\t' or '\r' or '\n'))
            {
                Read(character);
            }
        }
    }

    private void ReadInString(char character)
    {
        _isInString = _isEscaped || character != '"';
        _isEscaped = !_isEscaped && character == '\\';
        if (_isInString && _lastString.Length <= member.Length)
        {
            _lastString.Append(character);
        }
    }

    private void Read(char character)
    {
        _isDone = _depth == 0 && character != '{';
        if (_isInRows && _depth == 2)
        {
            if (character == ']')
            {
                Count = _count;
                _isDone = true;
            }
            else if (character == ',' || _count == 0)
            {
                _count++;
            }
        }

        switch (character)
        {
            case '"':
                _isInString = true;
                _lastString.Clear();
                break;
            case '{' or '[':
                _isInRows |= character == '[' && _depth == 1 && _lastString.Equals(member.AsSpan());
                _depth++;
                break;
            case '}' or ']':
                _depth--;
                break;
        }
    }
}
