using System.Collections.Immutable;
using System.Diagnostics;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.Topologies;

/// <summary>
/// Traces the HTTP requests of this process that go to the servers of a topology. A listener for activities cannot see the address when it
/// samples, and would add <c>traceparent</c> to the calls of every other server. The state is static because these events are.
/// </summary>
internal static class HttpRequestWatch
{
    private const string Purpose = "trace a request to a server";
    private const string RequestEvent = "System.Net.Http.HttpRequestOut";
    private const string StartEvent = RequestEvent + ".Start";
    private const string StopEvent = RequestEvent + ".Stop";
    private const string CredentialsProperty = "armadillo.credentials";

    private static readonly Lazy<IDisposable> _subscription =
        new(static () => DiagnosticListener.AllListeners.Subscribe(HookBoundary.Observe<DiagnosticListener>(Purpose, Listen)));

    private static ImmutableList<Watcher> _watchers = [];

    /// <summary>Reports the completed requests to some addresses, and their responses if any, until the result is disposed.</summary>
    public static IDisposable Add(Func<Uri, bool> isWatched, Action<Activity, HttpResponseMessage?> onCompleted)
    {
        _ = _subscription.Value;
        var watcher = new Watcher(isWatched, onCompleted);
        ImmutableInterlocked.Update(ref _watchers, all => all.Add(watcher));
        return new Disposal(() => ImmutableInterlocked.Update(ref _watchers, all => all.Remove(watcher)));
    }

    /// <summary>Returns for example <c>with a bearer token</c>.</summary>
    public static string DescribeCredentials(Activity activity) => activity.GetCustomProperty(CredentialsProperty) switch
    {
        "bearer" => "with a bearer token",
        "basic" => "with user and password",
        string scheme => $"with credentials of the kind {scheme}",
        _ => "without an Authorization header",
    };

    private static void Listen(DiagnosticListener listener)
    {
        if (listener.Name == "HttpHandlerDiagnosticListener")
        {
            listener.Subscribe(HookBoundary.Observe<KeyValuePair<string, object?>>(Purpose, OnEvent), IsEnabled);
        }
    }

    /// <summary>The client creates an activity for a request if the event without a suffix is enabled for it.</summary>
    private static bool IsEnabled(string name, object? request, object? unused) => name == RequestEvent
        ? HookBoundary.Get(Purpose, () => FindWatchers(request as HttpRequestMessage).Count > 0, fallback: false)
        : name is StartEvent or StopEvent;

    private static ImmutableList<Watcher> FindWatchers(HttpRequestMessage? request) =>
        request?.RequestUri is { IsAbsoluteUri: true } address ? _watchers.FindAll(watcher => watcher.IsWatched(address)) : [];

    private static void OnEvent(KeyValuePair<string, object?> raised)
    {
        var request = raised.Value?.GetType().GetProperty("Request")?.GetValue(raised.Value) as HttpRequestMessage;
        if (Activity.Current is not { } activity || FindWatchers(request) is not [_, ..] watchers)
        {
            return;
        }

        if (raised.Key == StartEvent)
        {
            Record(activity, request!);
        }
        else if (raised.Key == StopEvent)
        {
            var response = raised.Value!.GetType().GetProperty("Response")?.GetValue(raised.Value) as HttpResponseMessage;
            watchers.ForEach(watcher => watcher.OnCompleted(activity, response));
        }
    }

    private static void Record(Activity activity, HttpRequestMessage request)
    {
        // A server under test may adopt the sampling decision of its caller.
        activity.ActivityTraceFlags |= ActivityTraceFlags.Recorded;
        activity.SetCustomProperty(CredentialsProperty, request.Headers.Authorization?.Scheme.ToLowerInvariant());
        if (!activity.IsAllDataRequested)
        {
            // A listener of the user has sampled the request out, so the client has added no tags.
            var address = request.RequestUri!;
            activity.IsAllDataRequested = true;
            activity.SetTag("server.address", address.Host).SetTag("server.port", address.Port)
                .SetTag("http.request.method", request.Method.Method)
                .SetTag("url.full", address.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped));
        }
    }

    private sealed record Watcher(Func<Uri, bool> IsWatched, Action<Activity, HttpResponseMessage?> OnCompleted);
}
