using System.Text.Json.Serialization;

namespace Armadillo.Testing.Protocols;

/// <summary>What has become of one statement of a request.</summary>
/// <param name="ErrorCode">The server's code for its error; <see langword="null"/> for none.</param>
/// <param name="RowCount">The number of rows that it has changed, or else returned; <see langword="null"/> when that is unknown.</param>
public sealed record StatementOutcome(string? ErrorCode, long? RowCount)
{
    /// <summary>The outcome of a statement about which the response says nothing but that it has not failed.</summary>
    public static StatementOutcome Uncounted { get; } = new(ErrorCode: null, RowCount: null);

    /// <summary>The outcome of a statement that the server has not run.</summary>
    public static StatementOutcome Skipped { get; } = Uncounted with { WasSkipped = true };

    /// <summary>Whether the server has not run the statement.</summary>
    public bool WasSkipped { get; private init; }

    /// <inheritdoc cref="ProtocolResponse.IsRowCountMisleading"/>
    [JsonIgnore]
    public bool IsRowCountMisleading { get; init; }
}
