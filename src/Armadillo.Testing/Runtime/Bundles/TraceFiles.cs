using System.Text.Json;
using System.Text.Json.Serialization;

namespace Armadillo.Testing.Bundles;

/// <summary>Writes the data of a failure bundle in formats that other tools open.</summary>
internal static class TraceFiles
{
    /// <summary>Shows requests in rows of their own, below the states.</summary>
    private const int FirstRequestThread = 1000;

    private static readonly JsonSerializerOptions _options = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    /// <summary>Writes a trace for Perfetto and chrome://tracing: a track for each instance, with a slice for each of its states.</summary>
    public static void WritePerfetto(Stream stream, BundleData data)
    {
        var tracks = data.Instances.Select(instance => instance.Name).Prepend("tests");
        var events = tracks.SelectMany((track, index) => CreateTrack(data, track, index + 1));
        JsonSerializer.Serialize(stream, new { TraceEvents = events }, _options);
    }

    /// <summary>Writes the log lines and events as one OTLP object, which the Aspire dashboard imports.</summary>
    public static void WriteOpenTelemetry(Stream stream, BundleData data)
    {
        const int Information = 9;
        const int Error = 17;
        var lines = data.Lines.Select(line => (line.Instance, line.At, line.IsImportant, line.Text))
            .Concat(data.Events.Select(e => (Instance: e.Instance ?? data.Topology, e.At, IsImportant: e.Kind is "crash" or "fault", e.Text)));
        var resourceLogs = lines.GroupBy(line => line.Instance).Select(resource => new
        {
            Resource = new { Attributes = new[] { new { Key = "service.name", Value = new { StringValue = resource.Key } } } },
            ScopeLogs = new[]
            {
                new
                {
                    Scope = new { Name = "Armadillo.Testing" },
                    LogRecords = resource.OrderBy(line => line.At).Select(line => new
                    {
                        TimeUnixNano = $"{(data.StartedAt.AddMilliseconds(line.At) - DateTimeOffset.UnixEpoch).Ticks * 100}",
                        SeverityNumber = line.IsImportant ? Error : Information,
                        SeverityText = line.IsImportant ? "Error" : "Information",
                        Body = new { StringValue = line.Text },
                    }),
                },
            },
        });
        JsonSerializer.Serialize(stream, new { ResourceLogs = resourceLogs }, _options);
    }

    private static IEnumerable<TraceEvent> CreateTrack(BundleData data, string track, int number)
    {
        yield return new TraceEvent("M", "process_name", number, number, 0) { Args = new { Name = track } };
        var end = data.Events.Count == 0 ? 0 : data.Events[^1].At;
        var events = data.Events.Where(e => number == 1 ? e.Kind is "test began" or "test ended" : e.Instance == track).ToList();
        var testEnds = new List<double>();
        foreach (var test in events.Where(e => e.Kind == "test began"))
        {
            // Each test until its own end.
            var testEnd = events.Find(e => e.Kind == "test ended" && e.Test == test.Test && e.At >= test.At)?.At ?? end;
            yield return CreateSlice(test.Test ?? "test", number, test.At, testEnd, ReserveThread(testEnds, test.At, testEnd) + 1);
        }

        var states = events.Where(e => e.Kind.StartsWith("state ", StringComparison.Ordinal)).ToList();
        foreach (var (state, nextStart) in states.Zip(states.Skip(1).Select(e => e.At).Append(end)))
        {
            yield return CreateSlice(state.Kind["state ".Length..], number, state.At, nextStart, number);
        }

        var requestEnds = new List<double>();
        foreach (var request in data.Requests.Where(request => request.Instance == track).OrderBy(request => request.At))
        {
            var requestEnd = request.At + request.Duration;
            var thread = FirstRequestThread + ReserveThread(requestEnds, request.At, requestEnd);
            yield return CreateSlice($"{request.Text} ({request.Result})", number, request.At, requestEnd, thread);
        }

        foreach (var e in events.Where(e => !e.Kind.StartsWith("test ", StringComparison.Ordinal)).Except(states))
        {
            yield return new TraceEvent("i", e.Text, number, number, e.At * 1000) { S = "p" };
        }
    }

    /// <summary>Returns the first thread that is free when a slice starts, because slices of one thread must not overlap.</summary>
    private static int ReserveThread(List<double> threadEnds, double start, double end)
    {
        var thread = threadEnds.FindIndex(threadEnd => threadEnd <= start);
        if (thread < 0)
        {
            thread = threadEnds.Count;
            threadEnds.Add(end);
        }

        threadEnds[thread] = end;
        return thread;
    }

    private static TraceEvent CreateSlice(string name, int track, double start, double end, int thread) =>
        new("X", name, track, thread, start * 1000) { Dur = Math.Max(1, (end - start) * 1000) };

    /// <summary>An event with the names of the format. Times are microseconds.</summary>
    private sealed record TraceEvent(string Ph, string Name, int Pid, int Tid, double Ts)
    {
        public double? Dur { get; init; }

        public string? S { get; init; }

        public object? Args { get; init; }
    }
}
