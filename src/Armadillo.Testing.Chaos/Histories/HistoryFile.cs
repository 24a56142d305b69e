using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Chaos.Histories;

/// <summary>Writes and reads a history as JSON Lines.</summary>
internal static class HistoryFile
{
    private static readonly JsonSerializerOptions _options = new(JsonSerializerDefaults.Web)
    {
        // The items of tuples are fields.
        IncludeFields = true,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase, allowIntegerValues: true) },
    };

    private static readonly ValueComparer _comparer = new(remedy: "accept it as text");

    public static void Write<TInput, TOutput>(
        IEnumerable<Operation<TInput, TOutput>> operations, Stream stream, Func<string, string> hideSecrets)
    {
        using var writer = new StreamWriter(stream, new UTF8Encoding(false), leaveOpen: true) { NewLine = "\n" };
        foreach (var operation in operations)
        {
            var (input, inputText) = ToJson(operation.Input, hideSecrets);
            var (output, outputText) = operation.Outcome == OperationOutcome.Succeeded ? ToJson(operation.Output, hideSecrets) : default;
            var line = new Line<JsonElement?, JsonElement?>
            {
                Client = operation.Client,
                Start = ToMilliseconds(operation.Start),
                End = ToMilliseconds(operation.End),
                Outcome = operation.Outcome,
                Input = input,
                InputText = inputText,
                Output = output,
                OutputText = outputText,
                Error = operation.Error is { } error ? hideSecrets(error) : null,
            };
            writer.WriteLine(JsonSerializer.Serialize(line, _options));
        }
    }

    /// <exception cref="FormatException">A line is not an operation.</exception>
    public static List<Operation<TInput, TOutput>> Read<TInput, TOutput>(Stream stream)
    {
        using var reader = new StringReader(ReadText(stream));
        var operations = new List<Operation<TInput, TOutput>>();
        var number = 1;
        try
        {
            for (; reader.ReadLine() is { } text; number++)
            {
                if (!string.IsNullOrWhiteSpace(text))
                {
                    operations.Add(Parse<TInput, TOutput>(text));
                }
            }
        }
        catch (Exception e) when (e is JsonException or OverflowException or NotSupportedException)
        {
            throw new FormatException(
                string.Create(CultureInfo.InvariantCulture, $"Line {number} of the history is not an operation: {e.Message}"), e);
        }

        return operations;
    }

    /// <summary>Text that is not valid must not turn into replacement characters, which would make different values equal.</summary>
    private static string ReadText(Stream stream)
    {
        using var content = new MemoryStream();
        stream.CopyTo(content);
        try
        {
            return TextFile.Decode(content.GetBuffer().AsSpan(0, (int)content.Length), (stream as FileStream)?.Name ?? "The history");
        }
        catch (InvalidDataException e)
        {
            throw new FormatException(e.Message, e);
        }
    }

    private static Operation<TInput, TOutput> Parse<TInput, TOutput>(string text)
    {
        var line = JsonSerializer.Deserialize<Line<TInput, TOutput>>(text, _options) ?? throw new JsonException("It is null.");
        var problem = (line.InputText ?? line.OutputText) is not null ? "It has a value only as text, which cannot be read again."
            : line.Input is JsonElement && typeof(TInput) == typeof(object) ? "The type of its input is object, which says too little."
            : line.Output is JsonElement && typeof(TOutput) == typeof(object) ? "The type of its output is object, which says too little."
            : !text.Contains("\"input\"", StringComparison.OrdinalIgnoreCase) ? "It has no input."
            : !Enum.IsDefined(line.Outcome) ? "Its outcome must be succeeded, failed or unknown."
            : null;
        return problem is null
            ? new(line.Client, line.Input!, line.Output!, line.Outcome, ToTime(line.Start), ToTime(line.End)) { Error = line.Error }
            : throw new JsonException(problem);
    }

    /// <summary>
    /// A value is written as JSON if reading that gives the same value, and otherwise as text, which no check can misread.
    /// </summary>
    private static (JsonElement? Json, string? Text) ToJson<T>(T value, Func<string, string> hideSecrets)
    {
        var text = ValueText.Format(value, maxItems: int.MaxValue);
        var hiddenText = hideSecrets(text);
        try
        {
            var type = typeof(T) == typeof(object) && value is not null ? value.GetType() : typeof(T);
            var json = JsonElement.Parse(hideSecrets(JsonSerializer.Serialize(value, type, _options)));
            return hiddenText == text && _comparer.Equals(value, json.Deserialize(type, _options)) ? (json, null) : (null, hiddenText);
        }
        catch (Exception)
        {
            // The properties of a user's type may throw anything.
            return (null, hiddenText);
        }
    }

    private static decimal ToMilliseconds(TimeSpan time) => (decimal)time.Ticks / TimeSpan.TicksPerMillisecond;

    private static TimeSpan ToTime(decimal milliseconds) => new((long)(milliseconds * TimeSpan.TicksPerMillisecond));

    private sealed class Line<TInput, TOutput>
    {
        public required int Client { get; init; }

        public required decimal Start { get; init; }

        public required decimal End { get; init; }

        public required OperationOutcome Outcome { get; init; }

        public TInput? Input { get; init; }

        public string? InputText { get; init; }

        public TOutput? Output { get; init; }

        public string? OutputText { get; init; }

        public string? Error { get; init; }
    }
}
