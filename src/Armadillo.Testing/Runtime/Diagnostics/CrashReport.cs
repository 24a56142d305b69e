using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing;

/// <summary>Everything known about a crash, as data and as text. Contains no secrets.</summary>
public sealed record CrashReport
{
    /// <summary>The name of the instance.</summary>
    public required string Instance { get; init; }

    /// <summary>The instance's role.</summary>
    public required string Role { get; init; }

    /// <summary>The name of the topology.</summary>
    public required string Topology { get; init; }

    /// <summary>The description of the server from the topology's spec.</summary>
    public required string ServerDescription { get; init; }

    /// <summary>The process ID and start time of the process.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public required ProcessIdentity Process { get; init; }

    /// <summary>How the process ended.</summary>
    public required ProcessExit Exit { get; init; }

    /// <summary>When this report was complete (UTC). Without a core file that is less than a second after the exit.</summary>
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>An explanation of the exit for this executable, if one is known.</summary>
    public string? Meaning { get; init; }

    /// <summary>The time from launch to exit.</summary>
    public required TimeSpan Uptime { get; init; }

    /// <summary>The instance's command line, quoted for a shell, with <c>***</c> in place of secrets.</summary>
    public required string CommandLine { get; init; }

    /// <summary>The last log lines, oldest first.</summary>
    public required IReadOnlyList<LogLine> LastLines { get; init; }

    /// <summary>The log lines in memory that the kit marks as important, such as errors and crash messages.</summary>
    public required IReadOnlyList<LogLine> ImportantLines { get; init; }

    /// <summary>The path of the core file, if one was written in the working directory of the process.</summary>
    public string? CoreFile { get; init; }

    /// <summary>Whether the server reported that its port is in use.</summary>
    public bool IsPortConflict { get; init; }

    /// <summary>The instance's directory with its data and logs. The directory is kept.</summary>
    public required string Directory { get; init; }

    /// <summary>Descriptions of the active link faults with their age, oldest first.</summary>
    public IReadOnlyList<string> LinkFaults { get; init; } = [];

    /// <summary>Errors during the analysis.</summary>
    public IReadOnlyList<string> AnalysisErrors { get; init; } = [];

    /// <summary>Whether a test expected this exit.</summary>
    public bool WasExpected { get; init; }

    /// <summary>The test that was running, when one was known.</summary>
    public string? Test { get; init; }

    /// <summary>
    /// The messages that the process wrote about its failure, oldest first: failed assertions, unhandled exceptions and fatal log lines.
    /// </summary>
    public IReadOnlyList<FailureMessage> Causes { get; init; } = [];

    /// <summary>The stacks of the process's threads, or <see langword="null"/> if there is no core file.</summary>
    public ProcessStacks? Stacks { get; init; }

    /// <summary>The errors that sanitizers and valgrind had found when the process exited.</summary>
    public IReadOnlyList<SanitizerReport> Sanitizers { get; init; } = [];

    /// <summary>The function and line of the failure, if they are known.</summary>
    public string? Location { get; init; }

    /// <summary>Descriptions of the faults, failure points, temporary changes and process limits that were active.</summary>
    public IReadOnlyList<string> Circumstances { get; init; } = [];

    /// <summary>Descriptions of the topology's other instances and their states.</summary>
    public IReadOnlyList<string> OtherInstances { get; init; } = [];

    /// <summary>
    /// A command for a POSIX shell that starts the executable again in the kept directory. Values that may be secrets are left out.
    /// </summary>
    public string? RestartCommand { get; init; }

    /// <summary>Hides what the text and the JSON would show of secrets in stacks and in reports of sanitizers.</summary>
    internal SecretMask? Secrets { get; init; }

    /// <summary>Whether a failure point has killed the process, so that there is no cause to look for.</summary>
    internal bool WasInjected { get; init; }

    /// <summary>Whether the server ran in a container that only the memory of the engine's machine limits.</summary>
    internal bool IsInUnlimitedContainer { get; init; }

    /// <summary>The crash in one line: instance, exit, uptime.</summary>
    public string Summary => string.Create(
        CultureInfo.InvariantCulture,
        $"{Instance}{(Process.Pid == 0 ? "" : $" ({Process})")} crashed: {Exit}{(Location is null ? "" : $" in {Location}")}"
            + $"{(Meaning is null ? "" : $" ({Meaning})")}, {Uptime.TotalSeconds:0.0} s after its launch");

    /// <summary>Returns the whole report as text: the cause first, the command line last.</summary>
    /// <param name="maxLogLines">The maximum number of log lines.</param>
    public string ToText(int maxLogLines = 30) => CrashReportText.Compose(this, maxLogLines, isWhole: true);

    /// <summary>Returns the whole report as JSON.</summary>
    public string ToJson() => HideSecrets(CrashReportJson.Write(this));

    /// <inheritdoc/>
    public override string ToString() => Summary;

    internal string HideSecrets(string text) => Secrets?.HideKnownValues(text) ?? text;
}

/// <summary>The exception that is thrown when an instance has crashed. The crash ends every pending wait of its topology.</summary>
public sealed class InstanceCrashedException : Exception
{
    /// <summary>Creates the exception for a report.</summary>
    public InstanceCrashedException(CrashReport report)
        : this(report ?? throw new ArgumentNullException(nameof(report)), consequence: null)
    {
    }

    /// <param name="report">The report.</param>
    /// <param name="consequence">What the test saw of the crash, for example a refused connection.</param>
    internal InstanceCrashedException(CrashReport report, Exception? consequence)
        : base(CrashReportText.Compose(report, maxLogLines: 10, isWhole: false), consequence) => Report = report;

    /// <summary>The report.</summary>
    public CrashReport Report { get; }
}

/// <summary>Writes a crash report as JSON.</summary>
internal static class CrashReportJson
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,

        // A file, not a web page: names of C++ functions are full of angle brackets.
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase), new SignalConverter() },
    };

    internal static string Write(CrashReport report) => JsonSerializer.Serialize(report, Options);

    private sealed class SignalConverter : JsonConverter<ProcessSignal>
    {
        public override ProcessSignal Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => throw new NotSupportedException();

        public override void Write(Utf8JsonWriter writer, ProcessSignal value, JsonSerializerOptions options) => writer.WriteStringValue(value.Name);
    }
}
