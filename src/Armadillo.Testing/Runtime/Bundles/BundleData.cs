using System.Text.Json.Serialization;

namespace Armadillo.Testing.Bundles;

/// <summary>What the page of a failed test or a running topology shows. Times are milliseconds since <see cref="StartedAt"/>.</summary>
internal sealed record BundleData
{
    public required string Topology { get; init; }

    public required string ServerDescription { get; init; }

    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>When the data was collected.</summary>
    public required double CollectedAt { get; init; }

    /// <summary>The failed test; <see langword="null"/> on the live page.</summary>
    public string? Test { get; init; }

    /// <summary>Message of the failure.</summary>
    public string? Failure { get; init; }

    public required IReadOnlyList<BundleInstance> Instances { get; init; }

    public required IReadOnlyList<BundleEvent> Events { get; init; }

    public required IReadOnlyList<BundleLogLine> Lines { get; init; }

    /// <summary>Requests that the test process sent to the servers.</summary>
    public required IReadOnlyList<BundleRequest> Requests { get; init; }

    /// <summary>Crash reports, sanitizer reports and sections added by kits.</summary>
    public required IReadOnlyList<BundleSection> Sections { get; init; }

    /// <summary>The HTML files that the test has added, by their names in the bundle.</summary>
    public IReadOnlyList<BundleSection> Frames { get; init; } = [];
}

internal sealed record BundleInstance(
    string Name, string Role, string State, string Address, int? Pid, string? Health, string CommandLine, string? RestartCommand, string? Exit, IReadOnlyList<BundleSample> Samples,
    IReadOnlyList<BundleAccess> Access);

/// <param name="Name">For example <c>connectionString</c>.</param>
/// <param name="Value">The value, without its secrets.</param>
/// <param name="IsMasked">Whether it has secrets. The live page shows them on request.</param>
internal sealed record BundleAccess(string Name, string Value, bool IsMasked);

/// <param name="At">When it was measured.</param>
/// <param name="Memory">In MiB.</param>
/// <param name="Processors">Number of busy processors.</param>
internal sealed record BundleSample(double At, double Memory, double Processors);

internal sealed record BundleEvent(double At, string? Instance, string? Test, string Kind, string Text);

internal sealed record BundleLogLine(double At, string Instance, bool IsImportant, string Text, bool IsError = false)
{
    /// <summary>Whether <see cref="At"/> only orders the line, because it was written before the server was reused.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsTimeUnknown { get; init; }
}

/// <param name="At">When it was sent.</param>
/// <param name="Duration">Milliseconds until the response.</param>
/// <param name="Instance">The server.</param>
/// <param name="Text">Method and path, or the SQL command.</param>
/// <param name="Result">Status code or kind of error.</param>
/// <param name="HasFailed">Whether the result is an error.</param>
internal sealed record BundleRequest(double At, double Duration, string Instance, string Text, string Result, bool HasFailed);

internal sealed record BundleSection(string Title, string Text)
{
    /// <summary>What the page shows instead of the text; null for none. Their secrets are already hidden.</summary>
    public IReadOnlyList<BundleTable>? Tables { get; init; }

    /// <summary>A sentence below the tables.</summary>
    public string? Note { get; init; }
}

internal sealed record BundleTable(string Title, IReadOnlyList<string> Columns, IReadOnlyList<BundleRow> Rows);

/// <param name="Change"><c>added</c>, <c>changed</c> or <c>removed</c>.</param>
/// <param name="Cells">One for each column; null where the row has no such field.</param>
internal sealed record BundleRow(string Change, IReadOnlyList<BundleCell?> Cells);

internal sealed record BundleCell(string Value)
{
    /// <summary>The earlier value; null if it is the same.</summary>
    public string? Before { get; init; }
}

/// <summary>The health of one server of a running topology.</summary>
internal sealed record BundleHealth(string Instance, bool IsHealthy, string Detail);

[JsonSerializable(typeof(BundleData))]
[JsonSerializable(typeof(BundleHealth[]))]
[JsonSerializable(typeof(string[]))]
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
internal sealed partial class BundleJson : JsonSerializerContext;
