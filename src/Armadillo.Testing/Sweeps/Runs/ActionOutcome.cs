using System.Globalization;
using System.Text.Json;

namespace Armadillo.Testing.Sweeps;

/// <summary>What the caller of an action was told.</summary>
/// <param name="Value">What the action has returned.</param>
/// <param name="Exception">What it has thrown.</param>
internal sealed record ActionOutcome(object? Value, Exception? Exception)
{
    /// <summary>The body of its response, or its value as JSON; null when there is none, or no verdict needs it.</summary>
    public string? Body { get; init; }

    public int? StatusCode => (int?)((Value as HttpResponseMessage)?.StatusCode ?? (Exception as HttpRequestException)?.StatusCode);

    /// <summary>For example <c>409</c> or <c>TimeoutException</c>.</summary>
    public string Status => StatusCode?.ToString(CultureInfo.InvariantCulture) ?? Exception?.GetType().Name ?? "a result";

    public bool IsSuccess => Exception is null && !(StatusCode >= 400);

    /// <summary>Whether the application has said no, as opposed to having failed.</summary>
    public bool IsRefusal => StatusCode is >= 400 and < 500;

    /// <summary>Runs an action. A lambda that returns the task of a request has a result, whatever the type of its delegate.</summary>
    public static async Task<ActionOutcome> OfAsync(Task action, bool needsBody, CancellationToken cancellationToken)
    {
        await action.ConfigureAwait(false);
        var result = action.GetType().GetProperty(nameof(Task<>.Result));

        // The task of an async method without a result has an internal placeholder.
        var value = result is null || result.PropertyType.Name == "VoidTaskResult" ? null : result.GetValue(action);
        var body = needsBody ? await ReadBodyAsync(value, cancellationToken).ConfigureAwait(false) : null;
        return new ActionOutcome(value, Exception: null) { Body = body };
    }

    private static async Task<string?> ReadBodyAsync(object? value, CancellationToken cancellationToken)
    {
        try
        {
            if (value is HttpResponseMessage response)
            {
                return await response.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false);
            }

            return value is null ? null : JsonSerializer.Serialize(value, value.GetType(), Json.Options);
        }
        catch (Exception e) when (e is NotSupportedException or JsonException or InvalidOperationException)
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
