using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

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

    public static void Write<TInput, TOutput>(
        IEnumerable<Operation<TInput, TOutput>> operations, Stream stream, Func<string, string> hideSecrets)
    {
        using var writer = new StreamWriter(stream, new UTF8Encoding(false), leaveOpen: true) { NewLine = "\n" };
        foreach (var operation in operations)
        {
            // As objects, so that a derived input keeps its own properties.
            var line = new Line<object?, object?>
            {
                Client = operation.Client,
                Start = ToMilliseconds(operation.Start),
                End = ToMilliseconds(operation.End),
                Outcome = operation.Outcome,
                Input = ToJson(operation.Input, hideSecrets),
                Output = operation.Outcome == OperationOutcome.Succeeded ? ToJson(operation.Output, hideSecrets) : null,
                Error = operation.Error is { } error ? hideSecrets(error) : null,
            };
            writer.WriteLine(JsonSerializer.Serialize(line, _options));
        }
    }

    /// <exception cref="FormatException">A line is not an operation.</exception>
    public static List<Operation<TInput, TOutput>> Read<TInput, TOutput>(Stream stream)
    {
        // Text that is not valid must not turn into replacement characters, which would make different values equal.
        using var reader = new StreamReader(stream, new UTF8Encoding(false, throwOnInvalidBytes: true), leaveOpen: true);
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
        catch (DecoderFallbackException e)
        {
            throw new FormatException("The history is not UTF-8, and has no byte order mark.", e);
        }
        catch (Exception e) when (e is JsonException or OverflowException or NotSupportedException)
        {
            throw new FormatException(
                string.Create(CultureInfo.InvariantCulture, $"Line {number} of the history is not an operation: {e.Message}"), e);
        }

        return operations;
    }

    private static Operation<TInput, TOutput> Parse<TInput, TOutput>(string text)
    {
        var line = JsonSerializer.Deserialize<Line<TInput, TOutput>>(text, _options) ?? throw new JsonException("It is null.");
        return Enum.IsDefined(line.Outcome)
            ? new(line.Client, line.Input, line.Output!, line.Outcome, ToTime(line.Start), ToTime(line.End)) { Error = line.Error }
            : throw new JsonException("Its outcome must be succeeded, failed or unknown.");
    }

    /// <summary>A value that has no JSON form is written as text, because the file must not hide the failure that it documents.</summary>
    private static JsonElement ToJson<T>(T value, Func<string, string> hideSecrets)
    {
        try
        {
            var type = typeof(T).IsDefined(typeof(JsonDerivedTypeAttribute), inherit: false) ? typeof(T) : value?.GetType() ?? typeof(T);
            return JsonElement.Parse(hideSecrets(JsonSerializer.Serialize(value, type, _options)));
        }
        catch (Exception e) when (e is JsonException or NotSupportedException or InvalidOperationException)
        {
            return JsonSerializer.SerializeToElement(hideSecrets(ValueText.Format(value)), _options);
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

        public required TInput Input { get; init; }

        public TOutput? Output { get; init; }

        public string? Error { get; init; }
    }
}
