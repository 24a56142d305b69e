using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb;

/// <summary>The whole store of an agency at one moment, with its log: what <c>GET /_api/agency/state</c> and <c>/_api/cluster/agency-dump</c> return.</summary>
/// <remarks>
/// <para><c>Parse</c> reads dump files, including those written by ArangoDB's own tools.</para>
/// <para>
/// The state of every running agent is written to the topology's directory when a server crashes. It is also written before a topology
/// stops, if its directory will be kept.
/// </para>
/// </remarks>
public sealed class AgencyDump
{
    private readonly JsonObject _document;

    private AgencyDump(JsonObject document) => _document = document;

    /// <summary>Index of the last log entry that is part of it; 0 when the dump does not state it.</summary>
    public long Index => _document["index"]?.GetValue<long>() ?? 0;

    /// <summary>The log, oldest entry first, as far as the agency still had it; dumps of later versions may not contain it.</summary>
    public IReadOnlyList<AgencyLogEntry> Log => field ??= [.. (_document["log"] as JsonArray ?? []).OfType<JsonObject>().Select(AgencyLogEntry.Parse)];

    /// <summary>The database servers and coordinators.</summary>
    public IReadOnlyList<ServerRegistration> Servers => ServerRegistration.ParseAll(this["arango"]);

    /// <summary>The jobs of the supervision.</summary>
    public IReadOnlyList<ClusterJob> Jobs => ClusterJob.ParseAll(this[AgencyPath.Target]);

    /// <summary>The value at a path; <see langword="null"/> when there is none. Do not change it.</summary>
    public JsonNode? this[AgencyPath path] => path.FindIn(_document["agency"]);

    /// <summary>Reads a dump.</summary>
    /// <exception cref="FormatException">The text is not a dump of an agency.</exception>
    public static AgencyDump Parse(string json)
    {
        ArgumentNullException.ThrowIfNull(json);
        try
        {
            return FromJson(JsonNode.Parse(json));
        }
        catch (JsonException e)
        {
            throw new FormatException($"This is no dump of an agency: {e.Message}", e);
        }
    }

    /// <inheritdoc cref="Parse"/>
    internal static AgencyDump FromJson(JsonNode? document) => document is JsonObject members && members["agency"] is JsonObject
        ? new AgencyDump(members)
        : throw new FormatException("This is no dump of an agency: it has no object 'agency'.");

    /// <summary>Compares this dump with a later one, or with that of another cluster.</summary>
    public AgencyDiff CompareWith(AgencyDump later)
    {
        ArgumentNullException.ThrowIfNull(later);
        return AgencyDiff.Compare(this, later);
    }

    /// <summary>Returns the log entries that any client wrote while a test ran; fixtures mark its start and end.</summary>
    /// <param name="test">Display name of the test.</param>
    public IReadOnlyList<AgencyLogEntry> GetTestLog(string test)
    {
        // A retried test has several begins.
        var startIndex = Log.ToList().FindLastIndex(entry => entry.IsMark(test, "begin"));
        return startIndex < 0 ? [] : [.. Log.Skip(startIndex + 1).TakeWhile(entry => !entry.IsMark(test, "end"))];
    }

    /// <summary>The dump as JSON.</summary>
    public override string ToString() => _document.ToJsonString();
}

/// <summary>An entry of the agency's log.</summary>
/// <param name="Index">The position of the entry in the log.</param>
/// <param name="Term">Term of the leader that wrote it.</param>
/// <param name="Time">Time of the entry, to the second.</param>
/// <param name="Operations">Its operations by path, as they were sent.</param>
public sealed record AgencyLogEntry(long Index, long Term, DateTimeOffset? Time, JsonObject Operations)
{
    /// <summary>Path of the marks for the start and end of each test.</summary>
    internal static readonly AgencyPath MarksPath = "arango/.armadillo/tests";

    /// <inheritdoc/>
    public override string ToString() => $"{Index}: {string.Join("; ", Operations.Select(o => $"{o.Key.TrimStart('/')} {AgencyValue.Describe(o.Value)}"))}";

    internal static AgencyLogEntry Parse(JsonObject entry) => new(
        long.TryParse(entry["_key"]?.ToString(), NumberStyles.None, CultureInfo.InvariantCulture, out var index) ? index : 0,
        entry["term"]?.GetValue<long>() ?? 0,
        DateTimeOffset.TryParse(entry["timestamp"]?.ToString().Replace(" UTC", "Z", StringComparison.Ordinal), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null,
        entry["request"] as JsonObject ?? []);

    internal static JsonObject CreateMark(string test, string phase) => new() { ["test"] = test, ["is"] = phase };

    internal bool IsMark(string test, string phase) => JsonNode.DeepEquals((Operations[MarksPath.ToRequestPath()] as JsonObject)?["new"], CreateMark(test, phase));
}
