using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.MariaDb.Wire;

/// <summary>An error after the first rows of a result. The statement runs to its end, so only one that writes nothing gets it.</summary>
internal sealed partial class LateError(MariaDbError error, int rowCount) : ServerError($"{error} after row {rowCount}")
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    public override string ServerKind => error.ServerKind;

    public override bool BelongsTo(IWireProtocol? protocol) => error.BelongsTo(protocol);

    public override ServerError? AfterRows(int count) => error.AfterRows(count);

    public override string? FindReasonToIgnore(ErrorSite site) => site.Statement.Operation switch
    {
        StatementOperation.Read => null,
        StatementOperation.Lock when Query().IsMatch(site.Statement.Source ?? "") => null,
        _ => "only a query that is known to write nothing can fail after its rows",
    };

    public override ErrorInjection Inject(ErrorSite site)
    {
        if (site.Request.NewStatements.Take(site.Indexes[0]).Any(earlier => earlier.Source is null || Call().IsMatch(earlier.Source)))
        {
            throw new NotSupportedException("an earlier statement of the request may have any number of results");
        }

        return error.InjectAfterRows(site, rowCount);
    }

    [GeneratedRegex(MariaDbError.StatementStart + @"[\s(]*(SELECT|WITH)\b", Options)]
    private static partial Regex Query();

    [GeneratedRegex(MariaDbError.StatementStart + @"(CALL|EXECUTE)\b", Options)]
    private static partial Regex Call();
}

/// <summary>Finds the packet from which on the client gets nothing of a response.</summary>
/// <param name="parts">Reads the packets.</param>
/// <param name="earlierResults">The number of results before the one that is cut.</param>
/// <param name="remainingRows">The number of its rows that the client gets.</param>
/// <param name="isLast">Whether the response ends with that result. Otherwise it ends with an error.</param>
internal sealed class ResultCut(ResultParts parts, int earlierResults, int remainingRows, bool isLast)
{
    /// <summary>That of the first hidden packet; null before it.</summary>
    public byte? SequenceNumber { get; private set; }

    /// <returns>Whether the packet is the last of the response.</returns>
    public bool Read(PacketScanner packet)
    {
        var part = parts.Read(packet);
        if (earlierResults > 0)
        {
            earlierResults -= part == ResultPart.End ? 1 : 0;
            return part == ResultPart.Error;
        }

        if (SequenceNumber is null && (part == ResultPart.End || (part == ResultPart.Row && remainingRows-- == 0)))
        {
            SequenceNumber = packet.SequenceNumber;
        }

        return part == ResultPart.Error || (part == ResultPart.End && isLast);
    }
}
