using System.Text.RegularExpressions;
using Armadillo.Testing.Topologies;

namespace Armadillo.Testing.Hints;

/// <summary>What a failed test has left to go by. Some frameworks pass on only the text of an exception, so this reads texts.</summary>
/// <param name="exceptions">The exception of the test, and those that have caused it.</param>
/// <param name="log">What the servers have logged meanwhile.</param>
/// <param name="requests">The recent requests of the test process.</param>
/// <param name="earlierRequestCount">How many requests had been sent when the test began.</param>
internal sealed partial class HintEvidence(
    IEnumerable<Exception> exceptions, string log, IReadOnlyList<ServerRequest> requests, long earlierRequestCount)
{
    private readonly string _failure = string.Join('\n', exceptions.Select(e => $"{e.GetType().Name}: {e.Message}"));

    /// <summary>
    /// The errors with which the test has failed. Tests also provoke errors on purpose, so the log counts only when an application has
    /// hidden the error behind status 500.
    /// </summary>
    public string Errors => field ??= ServerErrorStatus().IsMatch(_failure) ? $"{_failure}\n{log}" : _failure;

    public bool HasDuplicateKey => DuplicateKey().IsMatch(Errors);

    /// <summary>Whether a driver has found an open connection broken, which no server has ended during this test.</summary>
    public bool HasLostOldConnection => LostConnection().IsMatch(_failure) && !OtherConnectionError().IsMatch(_failure)
        && !log.Contains("terminating connection", StringComparison.Ordinal);

    /// <summary>Whether the test has used a connection that its driver already knew to be closed.</summary>
    public bool HasUsedClosedConnection => ClosedConnection().IsMatch(_failure);

    /// <summary>The table, schema or collection that a server did not find, unless the test has had it; null for none.</summary>
    public string? MissingObject
    {
        get
        {
            var name = Missing().Match(Errors).Groups["name"].Value.Split('.')[^1];
            return name.Length == 0 || WasUsed(name, earlierRequestCount, long.MaxValue) ? null : name;
        }
    }

    /// <summary>The requests since the beginning of the test. Only those of Npgsql and of <see cref="HttpClient"/> are seen.</summary>
    public IEnumerable<ServerRequest> Requests => requests.Where(request => request.Number > earlierRequestCount && !request.IsOwn);

    /// <summary>Whether the last request of the test has failed, so that the test did not get as far as a wrong result.</summary>
    public bool EndsWithFailedRequest => Requests.LastOrDefault() is { HasFailed: true };

    public static bool Mentions(string text, string name) =>
        Regex.IsMatch(text, $@"(?<!\w){Regex.Escape(name)}(?!\w)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);

    /// <summary>Returns whether any client of a server has been seen to send a request.</summary>
    public bool SeesClientsOf(string server) => requests.Any(request => request.Instance == server && !request.IsOwn);

    /// <summary>Returns whether a request before this test has named an object, and has succeeded.</summary>
    public bool WasUsedEarlier(string name) => WasUsed(name, 0, earlierRequestCount);

    /// <summary>Returns the same for the requests between two counts.</summary>
    public bool WasUsed(string name, long firstCount, long lastCount) => requests
        .Where(request => request.Number > firstCount && request.Number <= lastCount && !request.HasFailed)
        .Any(request => Mentions($"{request.Text} {request.Ending}", name));

    [GeneratedRegex(@"Internal ?Server ?Error|(status( ?code)?:?|actual:|but was:?|but found)\s*<?500\b", RegexOptions.IgnoreCase)]
    private static partial Regex ServerErrorStatus();

    [GeneratedRegex(@"\b23505:|duplicate (key|entry)|unique constraint violated", RegexOptions.IgnoreCase)]
    private static partial Regex DuplicateKey();

    /// <summary>Only the messages of drivers count, because a broken pipe or the end of a stream can be anything.</summary>
    [GeneratedRegex(
        @"\b57P0[12]\b|Exception while (reading from|writing to) stream|Failed to read the result set|server has gone away"
        + @"|An incomplete response was received|Expected to read [0-9]+ header bytes|\bSocket(Closed|Failure)\b"
        + "|AMQP close-reason.*(code=541|CONNECTION_FORCED|End of stream)"
        + "|while (receiving a message from|sending a message to) the server")]
    private static partial Regex LostConnection();

    /// <summary>A timeout breaks a connection too, and <see cref="HttpClient"/> does not fail on a connection that has ended.</summary>
    [GeneratedRegex(@"TimeoutException|Timeout during|CanceledException|HttpRequestException")]
    private static partial Regex OtherConnectionError();

    [GeneratedRegex("Connection is not open|Connection must be Open|Connection must be valid and open")]
    private static partial Regex ClosedConnection();

    [GeneratedRegex("""(?<!of )\b(relation|schema|database|type|Table) ["'](?<name>[^"'\n]{1,200})["'] (does not|doesn't) exist""")]
    private static partial Regex Missing();
}
