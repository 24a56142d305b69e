using System.Text;
using System.Text.RegularExpressions;
using MongoDB.Bson;
using MongoDB.Bson.IO;
using MongoDB.Bson.Serialization;
using MongoDB.Bson.Serialization.Serializers;

namespace Armadillo.Testing.MongoDb.Migrations;

/// <summary>
/// Cuts a file of Extended JSON into its documents, which are in an array or follow one another. <see cref="JsonReader"/> parses each one;
/// given the whole file, it would keep all text in memory, and name no line.
/// </summary>
internal sealed partial class JsonDocuments(MigrationFile file)
{
    /// <summary>The text of a document can be longer than the 16 MB of its BSON.</summary>
    private const int MaxLength = 32 * 1024 * 1024;

    /// <summary>The limit of the BSON library. It also protects the stack.</summary>
    private const int MaxDepth = 100;

    private const char NoQuote = '\0';

    private readonly StringBuilder _text = new();
    private long _line = 1;
    private long _firstLine;
    private long _count;
    private int _depth;
    private char _quote = NoQuote;
    private bool _isEscaped;
    private bool _isInArray;

    private string Position => FormatPosition(_count, _firstLine);

    /// <summary>Returns the documents as they are read. Call it once.</summary>
    public IEnumerable<JsonText> Read()
    {
        using var reader = new StreamReader(file.OpenWhole(), new UTF8Encoding(true, throwOnInvalidBytes: true));
        var buffer = new char[1024];
        while (ReadBlock(reader, buffer) is > 0 and var length)
        {
            for (var index = 0; index < length; index++)
            {
                if (Accept(buffer[index]))
                {
                    yield return new JsonText(file, _count, _firstLine, _text.ToString());
                }
            }
        }

        if (_depth > 0)
        {
            throw file.Fail(Position, "the file ends within this document.");
        }

        if (_isInArray)
        {
            throw file.Fail($"line {_line}", "the file ends within the array.");
        }
    }

    private static string FormatPosition(long number, long line) => $"document {number} at line {line}";

    /// <summary>The parser would take a date without an offset for one in the time zone of this machine.</summary>
    [GeneratedRegex("""((?<!\\)["']\$date["']\s*:|[:\[,]\s*new\s+Date\s*\()\s*["'](?![-0-9]{10}T[0-9:.]+(Z|[+-][0-9:]{4,5})["'])""")]
    private static partial Regex VagueDate();

    /// <summary>The parser would skip the comma, as a separator of thousands.</summary>
    [GeneratedRegex("""(?<!\\)"\$number\w+"\s*:\s*"[^",]*,""")]
    private static partial Regex NumberWithComma();

    /// <summary>The parser makes a regular expression of it, whereas <c>mongoimport</c> stores the two fields.</summary>
    [GeneratedRegex("""(?<!\\)"\$regex"\s*:\s*(?=")""")]
    private static partial Regex LegacyRegex();

    private int ReadBlock(StreamReader reader, char[] buffer)
    {
        try
        {
            return reader.Read(buffer);
        }
        catch (DecoderFallbackException e)
        {
            throw file.Fail($"in or shortly after line {_line}", "the text is not valid UTF-8. Save the file as UTF-8.", e);
        }
    }

    /// <summary>Returns whether the character completes a document.</summary>
    private bool Accept(char character)
    {
        if (character == '\0')
        {
            throw file.Fail($"line {_line}", "it has a zero byte, as UTF-16 without a byte order mark does. Save the file as UTF-8.");
        }

        var isInDocument = _depth > 0;
        if (!isInDocument)
        {
            AcceptBetweenDocuments(character);
        }
        else if (_quote != NoQuote)
        {
            AcceptInString(character);
        }
        else
        {
            AcceptInDocument(character);
        }

        _line += character == '\n' ? 1 : 0;
        if (isInDocument && _text.Append(character).Length > MaxLength)
        {
            throw file.Fail(Position, "it is larger than a document of MongoDB can be, or its closing brace is missing.");
        }

        return isInDocument && _depth == 0;
    }

    private void AcceptBetweenDocuments(char character)
    {
        switch (character, _isInArray)
        {
            case ('{', _):
                (_depth, _firstLine) = (1, _line);
                _count++;
                _text.Clear().Append(character);
                break;
            case ('[', false) or (']', true):
                _isInArray = !_isInArray;
                break;
            case (' ' or '\t' or '\r' or '\n' or ',', _):
                break;
            default:
                throw file.Fail($"line {_line}", $"expected a document, but found '{character}' (U+{(int)character:X4}).");
        }
    }

    private void AcceptInString(char character)
    {
        if (character == '\n')
        {
            throw file.Fail($"line {_line}", "a string does not end in its line.");
        }

        _quote = character == _quote && !_isEscaped ? NoQuote : _quote;
        _isEscaped = character == '\\' && !_isEscaped;
    }

    private void AcceptInDocument(char character)
    {
        _quote = character is '"' or '\'' ? character : NoQuote;
        _depth += character switch
        {
            '{' or '[' => 1,
            '}' or ']' => -1,
            _ => 0,
        };
        if (_depth > MaxDepth)
        {
            throw file.Fail(Position, $"it has more than {MaxDepth} levels, or its closing brace is missing.");
        }
    }

    /// <summary>The text of a document. Parsing takes most of the time, so several threads can share it.</summary>
    public sealed record JsonText(MigrationFile File, long Number, long Line, string Text) : IFileDocument
    {
        public string Position => FormatPosition(Number, Line);

        public int Length => Text.Length;

        public BsonDocument Parse()
        {
            if (VagueDate().IsMatch(Text))
            {
                throw File.Fail(Position, "a date needs a time and an offset, as in \"2024-05-31T12:00:00Z\".");
            }

            if (NumberWithComma().IsMatch(Text))
            {
                throw File.Fail(Position, "a number has a comma. Write it as in \"1234.5\".");
            }

            if (LegacyRegex().IsMatch(Text))
            {
                throw File.Fail(Position, "$regex can mean a regular expression or a stored query. "
                    + "Write $regularExpression for the former, or insert the document with MongoMigration.FromCode.");
            }

            try
            {
                using var reader = new JsonReader(Text);
                var document = BsonDocumentSerializer.Instance.Deserialize(BsonDeserializationContext.CreateRoot(reader));
                return reader.IsAtEndOfFile() ? document : throw new FormatException("Its brackets do not match.");
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                throw File.Fail(Position, e.Message, e);
            }
        }

        public byte[] ToBson()
        {
            try
            {
                return Protocol.MongoConnection.Serialize(Parse());
            }
            catch (Exception e) when (e is BsonException or ArgumentException)
            {
                throw File.Fail(Position, e.Message, e);
            }
        }
    }
}
