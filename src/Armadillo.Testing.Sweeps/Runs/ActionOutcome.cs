using System.Globalization;
using System.Net;
using System.Text.Json;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps;

/// <summary>What the caller of an action was told.</summary>
/// <param name="Value">What the action has returned.</param>
/// <param name="Exception">What it has thrown.</param>
internal sealed record ActionOutcome(object? Value, Exception? Exception)
{
    /// <summary>The body of its response, or its value as JSON; null when there is none, or no verdict needs it.</summary>
    public string? Body { get; init; }

    /// <summary>The <c>Location</c> header.</summary>
    public string? Location { get; init; }

    public IReadOnlyList<KeyValuePair<string, string>> Headers { get; init; } = [];

    /// <summary>Whether the test calls this response a refusal, whatever its status.</summary>
    public bool IsDeclaredRefusal { get; init; }

    /// <summary>When the action has begun, as a timestamp of the system.</summary>
    public long StartTimestamp { get; init; }

    /// <summary>When the action has ended, as a timestamp of the system.</summary>
    public long EndTimestamp { get; init; }

    public int? StatusCode => (Value, Exception) switch
    {
        (HttpResponseMessage response, _) => (int)response.StatusCode,
        (HttpStatusCode status, _) => (int)status,
        (_, HttpRequestException exception) => (int?)exception.StatusCode,
        _ => null,
    };

    /// <summary>For example <c>409</c> or <c>TimeoutException</c>.</summary>
    public string Status => StatusCode?.ToString(CultureInfo.InvariantCulture) ?? Exception?.GetType().Name ?? "a result";

    public bool IsSuccess => !IsRefusal && !HasFailed;

    /// <summary>Whether the application has said no, as opposed to having failed.</summary>
    public bool IsRefusal => IsDeclaredRefusal || StatusCode is >= 400 and < 500;

    /// <summary>Whether the caller got a 5xx or an exception, which does not say whether the action has happened.</summary>
    public bool HasFailed => !IsRefusal && (Exception is not null || StatusCode >= 500);

    /// <summary>Runs an action. A lambda that returns the task of a request has a result, whatever the type of its delegate.</summary>
    public static async Task<ActionOutcome> OfAsync(Task action, bool needsBody, CancellationToken cancellationToken)
    {
        await action.ConfigureAwait(false);
        var result = action.GetType().GetProperty(nameof(Task<>.Result));

        // The task of an async method without a result has an internal placeholder.
        var value = result is null || result.PropertyType.Name == "VoidTaskResult" ? null : result.GetValue(action);
        var outcome = new ActionOutcome(value, Exception: null);
        if (!needsBody)
        {
            return outcome;
        }

        outcome = outcome with { Body = await ReadBodyAsync(value, cancellationToken).ConfigureAwait(false) };
        if (value is not HttpResponseMessage response)
        {
            return outcome;
        }

        var headers = response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated);
        return outcome with
        {
            Location = response.Headers.Location?.OriginalString,
            Headers = [.. headers.Select(header => KeyValuePair.Create(header.Key, header.Value.ToString()))],
        };
    }

    private static async Task<string?> ReadBodyAsync(object? value, CancellationToken cancellationToken)
    {
        try
        {
            if (value is HttpResponseMessage response)
            {
                var bytes = await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
                return ContentBuffer.ToText(bytes).TrimStart('\uFEFF');
            }

            if (value is HttpStatusCode)
            {
                return "";
            }

            return value is null ? null : JsonSerializer.Serialize(value, value.GetType(), Json.Options);
        }
        catch (Exception e) when (value is not HttpResponseMessage || e is NotSupportedException or InvalidOperationException)
        {
            // The test has disposed the response, or the value is no data. The verdict says that it was not compared.
            return null;
        }
    }

    private static class Json
    {
        public static JsonSerializerOptions Options { get; } = new()
        {
            IncludeFields = true,
            ReferenceHandler = System.Text.Json.Serialization.ReferenceHandler.IgnoreCycles,
        };
    }
}
