using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Selects the headers that an application sets.</summary>
internal static class HeaderFields
{
    /// <summary>These describe the transfer or its duration, or are compared as fields.</summary>
    private static readonly HashSet<string> _skipped = new(StringComparer.OrdinalIgnoreCase)
    {
        "Connection", "Content-Length", "Date", "Expect", "Host", "Keep-Alive", "Location", "Transfer-Encoding",
        "Age", "Server-Timing", "X-Response-Time", "X-Response-Time-Ms", "X-Runtime",

        // The .NET client of RabbitMQ numbers the messages of a channel to match their confirmations.
        "properties.headers.x-dotnet-pub-seq-no",
    };

    public static List<Field> Select(IEnumerable<KeyValuePair<string, string>> headers) =>
        [.. headers.Where(header => !_skipped.Contains(header.Key))
            .Select(header => new Field(header.Key.ToLowerInvariant(), header.Value))];
}
