using System.Text.RegularExpressions;

namespace Armadillo.Testing.Sweeps;

/// <summary>The parts of an HTTP call or a message.</summary>
internal enum CallPart
{
    Query,
    Header,
    Body,
}

/// <summary>A place for a value in a call, and what its name suggests about that value.</summary>
/// <param name="Part">Where it is.</param>
/// <param name="Name">Its name, after those of the objects around it. It is empty for a body without fields.</param>
internal sealed partial record CallField(CallPart Part, string Name)
{
    /// <summary>Whether it says what the receiver is to do, so that another word in it makes another call.</summary>
    public bool NamesOperation => Name.Length == 0 || (OperationName().IsMatch(Name) && Name != "content-type");

    public bool MayBeGenerated => GeneratedName().IsMatch(Name);

    /// <summary>Whether a poll may gain or lose it: it describes the transfer, a trace, or how far the poller has read.</summary>
    public bool IsIncidental => Part == CallPart.Header ? IncidentalHeader().IsMatch(Name) : CursorName().IsMatch(Name);

    /// <summary>Whether a call that has it differs from one that lacks it. Libraries add most headers as they see fit.</summary>
    public bool IsPartOfShape => Part != CallPart.Header || NamesOperation || Name.Contains("idempotency", StringComparison.Ordinal);

    [GeneratedRegex(
        @"(action|method|method-override|operation|operation_?name|target|query|command|cmd|\bop|type|kind|event)$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex OperationName();

    [GeneratedRegex(
        "(ids?|key|token|nonce|salt|random|signature|hash|tag|authorization)$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex GeneratedName();

    [GeneratedRegex(
        @"(cursor|since|\bafter|offset|(next|page|continuation|sync)_?token)$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex CursorName();

    [GeneratedRegex(
        "^(host|connection|keep-alive|content-length|transfer-encoding|cookie|baggage|correlation-context|last-event-id|if-.*|.*trace.*)$",
        RegexOptions.ExplicitCapture)]
    private static partial Regex IncidentalHeader();
}
