using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb.Migrations;

/// <summary>Reads the objects of a JSON array or of JSON Lines one at a time, so that a file may be larger than the memory.</summary>
internal sealed class DocumentReader : IDisposable
{
    private const int MaxDocumentBytes = 64 * 1024 * 1024;

    private static readonly JsonReaderOptions _options = new()
    {
        AllowMultipleValues = true,
        AllowTrailingCommas = true,
        CommentHandling = JsonCommentHandling.Skip,

        // Deeper than arangod accepts.
        MaxDepth = 256,
    };

    private static readonly JsonDocumentOptions _definitionOptions = new()
    {
        AllowDuplicateProperties = false,
        AllowTrailingCommas = true,
        CommentHandling = JsonCommentHandling.Skip,
    };

    private readonly MigrationFile _file;
    private JsonFileStream? _stream;
    private byte[] _buffer = new byte[16 * 1024];
    private int _start;
    private int _end;
    private bool _isAtEnd;
    private bool _isInDocument;
    private JsonReaderState _state = new(_options);
    private JsonDocument? _document;

    /// <summary>The line in which the unread bytes begin.</summary>
    private int _nextLine = 1;

    public DocumentReader(MigrationFile file) => _file = file;

    /// <summary>The object that was read last. It is valid until the next one is read.</summary>
    public JsonElement Current => _document!.RootElement;

    /// <summary>The line in which <see cref="Current"/> begins.</summary>
    public int Line { get; private set; }

    private ReadOnlySpan<byte> Unread => _buffer.AsSpan(_start.._end);

    /// <summary>Returns all objects of a small file.</summary>
    /// <exception cref="MigrationException">The file cannot be read.</exception>
    public static List<Definition> ReadDefinitions(MigrationFile file)
    {
        var definitions = new List<Definition>();
        using var reader = new DocumentReader(file);
        while (reader.Read())
        {
            var location = MigrationException.Locate(file.Name, reader.Line);
            try
            {
                var body = JsonNode.Parse(reader.Current.GetRawText(), documentOptions: _definitionOptions)!.AsObject();
                definitions.Add(new Definition(location, body));
            }
            catch (JsonException e)
            {
                throw new MigrationException($"{location}: {Describe(e)}", e);
            }
        }

        return definitions;
    }

    /// <summary>Reads the next object.</summary>
    /// <returns>False at the end of the file.</returns>
    /// <exception cref="MigrationException">The file cannot be read.</exception>
    public bool Read()
    {
        _document?.Dispose();
        _document = null;
        _isInDocument = false;
        try
        {
            while (!TryReadBuffered())
            {
                if (_isAtEnd)
                {
                    return false;
                }

                Fill();
            }

            return true;
        }
        catch (JsonException e)
        {
            var line = (int)(e.LineNumber ?? 0) + 1;
            var start = _isInDocument && Line != line ? $" The document begins in line {Line}." : "";
            throw CreateException(line, DescribeSyntaxError(e) + start, e);
        }
        catch (DecoderFallbackException e)
        {
            var problem = $"the text is not valid UTF-8 or UTF-16, in or after line {_nextLine}. Save the file as UTF-8.";
            throw new MigrationException($"{_file.Name}: {problem}", e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new MigrationException($"{_file.Name} cannot be read: {e.Message}", e);
        }
    }

    public void Dispose()
    {
        _document?.Dispose();
        _stream?.Dispose();
    }

    /// <summary>Leaves out the position, which counts from zero.</summary>
    private static string Describe(JsonException exception) => exception.Message.Split(" LineNumber:")[0];

    /// <returns>False when the buffer holds no further complete object.</returns>
    private bool TryReadBuffered()
    {
        var reader = new Utf8JsonReader(Unread, _isAtEnd, _state);
        while (reader.Read())
        {
            if (reader is { CurrentDepth: 0, TokenType: JsonTokenType.StartArray or JsonTokenType.EndArray })
            {
                Consume(ref reader);
                continue;
            }

            Line = GetLine((int)reader.TokenStartIndex);
            if (reader.TokenType != JsonTokenType.StartObject)
            {
                throw CreateException(Line, "this is not a JSON object. The file must contain an array of objects, or one in each line.");
            }

            _isInDocument = true;
            if (!JsonDocument.TryParseValue(ref reader, out _document))
            {
                return false;
            }

            Consume(ref reader);
            return true;
        }

        Consume(ref reader);
        return false;
    }

    private void Consume(ref Utf8JsonReader reader)
    {
        _nextLine = GetLine((int)reader.BytesConsumed);
        _start += (int)reader.BytesConsumed;
        _state = reader.CurrentState;
        reader = new Utf8JsonReader(Unread, _isAtEnd, _state);
    }

    private int GetLine(int offset) => _nextLine + Unread[..offset].Count((byte)'\n');

    private void Fill()
    {
        var unread = Unread;
        if (unread.Length == _buffer.Length)
        {
            if (_buffer.Length >= MaxDocumentBytes)
            {
                throw CreateException(Math.Max(Line, _nextLine), $"the document is larger than {MaxDocumentBytes / 1024 / 1024} MiB.");
            }

            _buffer = new byte[_buffer.Length * 2];
        }

        unread.CopyTo(_buffer);
        _start = 0;
        _stream ??= new JsonFileStream(_file.FullPath);
        _end = unread.Length + _stream.Read(_buffer.AsSpan(unread.Length));
        _isAtEnd = _end < _buffer.Length;
    }

    private string DescribeSyntaxError(JsonException exception)
    {
        if (Unread.Contains((byte)0))
        {
            return "the text contains a zero byte, as UTF-16 without a byte order mark does. Save the file as UTF-8.";
        }

        return $"this is not valid JSON. {Describe(exception)}";
    }

    private MigrationException CreateException(int line, string problem, Exception? cause = null) =>
        new($"{MigrationException.Locate(_file.Name, line)}: {problem}", cause);
}
