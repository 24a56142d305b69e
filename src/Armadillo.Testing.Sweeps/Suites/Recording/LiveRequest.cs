using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>A request of a running test, with all that is needed to send it again.</summary>
internal sealed class LiveRequest : RecordedRequest
{
    /// <summary>Clients that trace their requests give each another value there.</summary>
    private static readonly string[] _tracingHeaders = ["traceparent", "tracestate", "Request-Id"];

    private readonly DateTimeOffset? _clockTime;
    private readonly long _timestamp = Stopwatch.GetTimestamp();

    [SetsRequiredMembers]
    public LiveRequest(CapturedRequest captured, ApplicationHost host, RequestRun original, RequestState state)
        : base(NameRoute(captured), original)
    {
        (Captured, Host, State) = (captured, host, state);
        _clockTime = host.ReadReplacedClock();
        IsSafeMethod = HasSafeMethod(captured);
        var values = captured.Values.Where(value => !_tracingHeaders.Contains(value.Name, StringComparer.OrdinalIgnoreCase));
        var text = string.Join('\0', values.Select(value => $"{value}").Concat([captured.Method, captured.Path, captured.User]));
        Fingerprint = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
    }

    public CapturedRequest Captured { get; }

    /// <summary>Its application.</summary>
    public ApplicationHost Host { get; }

    /// <summary>The data before it.</summary>
    public RequestState State { get; }

    /// <summary>The last request of the same test that has written before it; null for none.</summary>
    public LiveRequest? Previous { get; set; }

    public override bool NeedsEarlierRequests => State.ServerWithoutCheckpoint is not null;

    /// <summary>Whether nothing has happened for a quiet period after its copy, nor after the repetition of that.</summary>
    public bool IsOverWithResponse { get; set; }

    /// <summary>A clock that stands still, or runs like the system's, has not been moved.</summary>
    public override bool HasClockMoved => Host.ReadReplacedClock() - _clockTime is { Ticks: not 0 } advance
        && (advance - Stopwatch.GetElapsedTime(_timestamp)).Duration() > TimeSpan.FromSeconds(1);

    /// <summary>A request that no endpoint has handled is named after its path, without the values in it.</summary>
    public static string NameRoute(CapturedRequest request) =>
        request.Route ?? $"{request.Method} {RequestNames.Generalize(RequestSecrets.HideInPath(request.Path))}";

    public static bool HasSafeMethod(CapturedRequest request) => request.Method is "GET" or "HEAD" or "OPTIONS";

    /// <summary>Returns the requests of the same test that have written before it, in their order.</summary>
    public IEnumerable<LiveRequest> ListEarlier()
    {
        var earlier = new Stack<LiveRequest>();
        for (var request = Previous; request is not null; request = request.Previous)
        {
            earlier.Push(request);
        }

        return earlier;
    }

    public Task<CopyResult> SendAsync(CancellationToken cancellationToken) =>
        RunAsync(() => FakeCallLog.FollowAsync(() => Captured.SendAsync(KeepsUser, cancellationToken)));

    /// <summary>Calls the application, which gets nothing of the caller's execution context, as under a server.</summary>
    public Task<T> RunAsync<T>(Func<Task<T>> callAsync)
    {
        using (ExecutionContext.SuppressFlow())
        {
            return Task.Run(
                () =>
                {
                    ApplicationThreads.EnterRequest(Host);
                    return callAsync();
                },
                CancellationToken.None);
        }
    }
}
