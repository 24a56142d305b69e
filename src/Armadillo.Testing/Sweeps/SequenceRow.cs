using Armadillo.Testing.Links;

namespace Armadillo.Testing.Sweeps;

/// <summary>How a row of a sequence is shown.</summary>
internal enum RowStyle
{
    /// <summary>A request without a lasting effect.</summary>
    Plain,

    Effect,

    /// <summary>A request or its response has not arrived.</summary>
    Lost,

    /// <summary>Something that happens to one participant, such as a restart.</summary>
    Remark,

    /// <summary>The failure that the sweep has caused, or the broken invariant.</summary>
    Strike,
}

/// <summary>One line in the story of a try.</summary>
/// <param name="From">Who has sent the request, or whom the remark is about.</param>
/// <param name="To">The server; null for a remark.</param>
/// <param name="Text">The request or the remark.</param>
/// <param name="Outcome">What has become of the request.</param>
/// <param name="Style">How it is shown.</param>
internal sealed record SequenceRow(string From, string? To, string Text, string Outcome, RowStyle Style)
{
    /// <summary>What a short report shows instead of <see cref="Text"/>.</summary>
    public string ShortText { get => field ?? Text; init; }

    public static SequenceRow Remark(string about, string text, RowStyle style = RowStyle.Remark) => new(about, To: null, text, "", style);

    public static SequenceRow Of(string from, WireExchange exchange)
    {
        var request = exchange.Request;
        var (outcome, style) = exchange switch
        {
            { IsDelivered: false } => ("never arrived", RowStyle.Lost),
            { Connection.HasReachedServer: false } => ($"never arrived, {exchange.Connection.Target.Server} was down", RowStyle.Lost),
            { Request.HasResponse: false } => ("", exchange.HasEffect ? RowStyle.Effect : RowStyle.Plain),
            { Response: null } => ("no response", RowStyle.Lost),
            { IsForwarded: false } => ($"{exchange.Response.Text}, response lost", RowStyle.Lost),
            _ => (exchange.Response.Text, exchange.HasEffect ? RowStyle.Effect : RowStyle.Plain),
        };
        var isCommit = request.Name.StartsWith("COMMIT", StringComparison.Ordinal) && request.Text.Length < request.Name.Length;
        return new SequenceRow(from, exchange.Connection.Target.Server, isCommit ? request.Name : request.Text, outcome, style)
        {
            ShortText = request.Name,
        };
    }

    public static string Shorten(string text, int maxLength) => text.Length > maxLength ? text[..(maxLength - 1)] + "…" : text;
}
