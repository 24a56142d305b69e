using Armadillo.Testing.Protocols;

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
    Failure,
}

/// <summary>One line in the report of a run.</summary>
/// <param name="From">Who has sent the request, or whom the remark is about.</param>
/// <param name="To">The server; null for a remark.</param>
/// <param name="Text">The request or the remark.</param>
/// <param name="Outcome">What has become of the request.</param>
/// <param name="Style">How it is shown.</param>
internal sealed record SequenceRow(string From, string? To, string Text, string Outcome, RowStyle Style)
{
    /// <summary>What a short report shows instead of <see cref="Text"/>.</summary>
    public string ShortText { get => field ?? Text; init; }

    /// <summary>The lines that have sent the request; empty when they are not known.</summary>
    public string Site { get; init; } = "";

    /// <summary>The request that the row shows; null for a remark.</summary>
    public WireRequest? Request { get; init; }

    /// <summary>The response to that request; null for none.</summary>
    public ProtocolResponse? Response { get; init; }

    public static SequenceRow Remark(string about, string text, RowStyle style = RowStyle.Remark) => new(about, To: null, text, "", style);

    /// <summary>Returns the rows of a run, without the requests of the invariant.</summary>
    public static List<SequenceRow> Of(IEnumerable<RunLogEntry> log)
    {
        var rows = new List<SequenceRow>();
        foreach (var entry in log)
        {
            if (entry is LoggedRemark remark)
            {
                rows.Add(Remark(remark.About, remark.Text, remark.IsFailure ? RowStyle.Failure : RowStyle.Remark));
            }
            else if (entry is LoggedRequest { WasDuringCheck: false } logged)
            {
                rows.Add(Of(logged.Request.Caller, logged.Request, logged.Response, logged.Fate));
            }
        }

        return rows;
    }

    public static SequenceRow Of(string from, WireRequest request, ProtocolResponse? response, RequestFate fate = RequestFate.Completed)
    {
        var (name, server) = (request.Pattern.Name, request.Pattern.Server);
        var (outcome, style) = fate switch
        {
            RequestFate.NeverArrived => ("never arrived", RowStyle.Lost),
            RequestFate.ServerWasDown => ($"never arrived, {server} was down", RowStyle.Lost),
            RequestFate.NoResponse => ("no response", RowStyle.Lost),
            RequestFate.ResponseLost => ($"{response!.Text}, response lost", RowStyle.Lost),
            _ => (response?.Text ?? "", Housekeeping.HasEffect(request, response) ? RowStyle.Effect : RowStyle.Plain),
        };
        var isCommit = name.StartsWith("COMMIT", StringComparison.Ordinal) && request.Text.Length < name.Length;
        return new SequenceRow(from, server, isCommit ? name : request.Text, outcome, style)
        {
            Request = request,
            Response = response,
            ShortText = request.ShortText,
            Site = request.Site?.Label ?? "",
        };
    }
}
