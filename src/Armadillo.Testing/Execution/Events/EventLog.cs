using System.Collections.Immutable;
using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Events;

/// <summary>
/// All events of a topology. Progress output, telemetry and reports read from it.
/// Safe for use from several threads.
/// </summary>
public sealed class EventLog
{
    private static readonly Lazy<Dictionary<Type, string>> Kinds = new(() => typeof(LifecycleEvent)
        .GetCustomAttributes<JsonDerivedTypeAttribute>()
        .ToDictionary(kind => kind.DerivedType, kind => (string)kind.TypeDiscriminator!));

    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private readonly long _startTimestamp;
    private ImmutableList<LifecycleEvent> _events = [];
    private ImmutableArray<Subscriber<LifecycleEvent>> _subscribers = [];

    /// <summary>Creates an empty log.</summary>
    /// <param name="time">The clock for both timestamps.</param>
    internal EventLog(TimeProvider time)
    {
        _time = time;
        _startTimestamp = time.GetTimestamp();
    }

    /// <summary>Hides the secrets of the topology in new events; null for none.</summary>
    internal SecretMask? Secrets { get; init; }

    /// <summary>All events so far, oldest first; a snapshot.</summary>
    public IReadOnlyList<LifecycleEvent> Events => _events;

    /// <summary>
    /// The name of the running test, written into every event, or <see langword="null"/> when there is none, or when several run in
    /// parallel.
    /// </summary>
    public string? CurrentTest { get; set; }

    /// <summary>Stamps and appends an event, then hands it to the subscribers.</summary>
    /// <returns>The stamped event.</returns>
    public LifecycleEvent Append(LifecycleEvent lifecycleEvent)
    {
        ArgumentNullException.ThrowIfNull(lifecycleEvent);
        var masked = Secrets is null ? lifecycleEvent : EventSecrets.Hide(lifecycleEvent, Secrets);
        lock (_lock)
        {
            var stamped = masked with
            {
                Sequence = _events.Count + 1,
                Time = _time.GetUtcNow(),
                Elapsed = _time.GetElapsedTime(_startTimestamp),
                Test = lifecycleEvent.Test ?? CurrentTest,
            };
            _events = _events.Add(stamped);

            // Inside the lock, so that every subscriber sees the events in their order.
            foreach (var subscriber in _subscribers)
            {
                subscriber.Post(stamped);
            }

            return stamped;
        }
    }

    /// <summary>Calls <paramref name="onEvent"/> for every later event, in order, until the result is disposed.</summary>
    /// <param name="onEvent">
    /// Runs on a thread pool thread, one call at a time. If the callback throws or hangs, the subscription ends and this log records a
    /// note.
    /// </param>
    /// <returns>The subscription. Dispose it to unsubscribe; earlier events are still delivered.</returns>
    public IDisposable Subscribe(Action<LifecycleEvent> onEvent)
    {
        ArgumentNullException.ThrowIfNull(onEvent);
        var subscriber = new Subscriber<LifecycleEvent>(onEvent, problem => Append(new Note($"event log: {problem}")));
        ImmutableInterlocked.Update(ref _subscribers, all => all.Add(subscriber));
        return new Disposal(() =>
        {
            ImmutableInterlocked.Update(ref _subscribers, all => all.Remove(subscriber));
            subscriber.Dispose();
        });
    }

    /// <summary>Writes all events as JSON Lines: one object per line, its type under <c>kind</c>.</summary>
    public void WriteJsonLines(Stream stream)
    {
        ArgumentNullException.ThrowIfNull(stream);
        WriteJsonLines(stream, _events);
    }

    internal static void WriteJsonLines(Stream stream, IEnumerable<LifecycleEvent> events)
    {
        foreach (var lifecycleEvent in events)
        {
            // The serializer of the base type would first initialize those of all event types, which slows down short runs.
            var type = lifecycleEvent.GetType();
            var json = JsonSerializer.SerializeToUtf8Bytes(lifecycleEvent, EventJson.Default.GetTypeInfo(type)!);
            stream.Write("{\"kind\":\""u8);
            stream.Write(Encoding.UTF8.GetBytes(Kinds.Value[type]));
            stream.Write("\","u8);
            stream.Write(json.AsSpan(1));
            stream.Write("\n"u8);
        }
    }
}

// Only written, never read: the metadata for reading would cost every test process 15 ms.
[JsonSerializable(typeof(LifecycleEvent))]
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, GenerationMode = JsonSourceGenerationMode.Serialization)]
internal sealed partial class EventJson : JsonSerializerContext;
