using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Tracing;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.Inference;

/// <summary>Gets the requests that clients trace, on their threads and before they are sent.</summary>
internal interface ITracedRequestObserver
{
    /// <summary>Whether the calling code is of interest for <see cref="OnStarted"/>.</summary>
    bool FollowsCaller { get; }

    /// <summary>Called first, for every traced operation of the process.</summary>
    void OnOperation(string sourceName);

    /// <summary>Called for an operation of the followed code.</summary>
    /// <param name="isRequest">Whether it is a request to a server, whose end is reported.</param>
    /// <returns>What to call at that end; null for nothing.</returns>
    Action? OnStarted(bool isRequest);
}

/// <summary>Reports the traced operations of this process, except for those of the library, until it is disposed.</summary>
internal sealed class TracedRequests : IDisposable
{
    public const string Purpose = "follow the requests of a class set-up";

    private const string HttpSource = "System.Net.Http";

    private readonly ITracedRequestObserver _observer;
    private readonly ActivityListener _activities;
    private readonly HttpEvents _httpEvents;
    private readonly ConcurrentDictionary<Activity, Action> _running = [];

    public TracedRequests(ITracedRequestObserver observer)
    {
        _observer = observer;
        _httpEvents = new HttpEvents(observer);
        _activities = new ActivityListener
        {
            ShouldListenTo = static _ => true,
            Sample = Sample,
            ActivityStarted = OnStarted,
            ActivityStopped = OnStopped,
        };
        HookBoundary.Listen(Purpose, _activities);
    }

    public void Dispose()
    {
        _activities.Dispose();
        _httpEvents.Dispose();
    }

    private static bool IsDriverCommand(ActivitySource source, ActivityKind kind) =>
        kind == ActivityKind.Client && source.Name != HttpSource;

    private ActivitySamplingResult Sample(ref ActivityCreationOptions<ActivityContext> options)
    {
        if (LibraryWork.IsCurrent)
        {
            return ActivitySamplingResult.None;
        }

        _observer.OnOperation(options.Source.Name);
        if (!_observer.FollowsCaller)
        {
            return ActivitySamplingResult.None;
        }

        if (IsDriverCommand(options.Source, options.Kind))
        {
            // Without an activity, its end would not be reported.
            return ActivitySamplingResult.PropagationData;
        }

        _observer.OnStarted(isRequest: false);
        return ActivitySamplingResult.None;
    }

    private void OnStarted(Activity activity)
    {
        var isFollowed = !LibraryWork.IsCurrent && IsDriverCommand(activity.Source, activity.Kind) && _observer.FollowsCaller;
        if (isFollowed && _observer.OnStarted(isRequest: true) is { } onEnded)
        {
            _running[activity] = onEnded;
        }
    }

    private void OnStopped(Activity activity)
    {
        if (_running.TryRemove(activity, out var onEnded))
        {
            onEnded();
        }
    }

    /// <summary>The client of ASP.NET Core's test server has no activities, but every <see cref="HttpClient"/> writes events.</summary>
    private sealed class HttpEvents(ITracedRequestObserver observer) : EventListener
    {
        /// <summary>One method of the client writes both events of a call.</summary>
        private readonly AsyncLocal<Action?> _onEnded = new();

        protected override void OnEventSourceCreated(EventSource eventSource)
        {
            if (eventSource.Name == HttpSource)
            {
                EnableEvents(eventSource, EventLevel.Informational);
            }
        }

        protected override void OnEventWritten(EventWrittenEventArgs eventData) => HookBoundary.Run(Purpose, () =>
        {
            if (LibraryWork.IsCurrent)
            {
                return;
            }

            if (eventData.EventName == "RequestStart" && observer.FollowsCaller)
            {
                observer.OnOperation(HttpSource);
                _onEnded.Value = observer.OnStarted(isRequest: true);
            }
            else if (eventData.EventName == "RequestStop" && _onEnded.Value is { } onEnded)
            {
                _onEnded.Value = null;
                onEnded();
            }
        });
    }
}
