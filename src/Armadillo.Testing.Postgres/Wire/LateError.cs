using System.Buffers;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;
using Armadillo.Testing.Protocols.Injection;
using static Armadillo.Testing.Postgres.Wire.WireMessages;

namespace Armadillo.Testing.Postgres.Wire;

/// <summary>
/// An error after the first rows of a result. The statement runs, and one that fails follows in the same transaction, so the server undoes
/// its effects and skips the rest of the request.
/// </summary>
internal sealed partial class LateError(PostgresError error, int rowCount) : ServerError($"{error} after row {rowCount}")
{
    public override string ServerKind => error.ServerKind;

    public override bool BelongsTo(IWireProtocol? protocol) => error.BelongsTo(protocol);

    public override ServerError? AfterRows(int count) => error.AfterRows(count);

    public override string? FindReasonToIgnore(ErrorSite site) =>
        site.Statement.Operation == StatementOperation.Read || ReturnsRows().IsMatch(site.Statement.Source ?? "")
            ? error.FindReasonToIgnore(site)
            : "it returns no rows";

    public override ErrorInjection Inject(ErrorSite site)
    {
        var statement = site.Statement;
        var index = site.Request.NewStatements.Take(site.Indexes[0]).Count(earlier => earlier.TextIndex == statement.TextIndex);
        var response = error.Compose(statement, error.IsFatal ? "FATAL" : "ERROR", origin: []);
        return new Injection(Injection.AddFailure(site, index), response, statement.TextIndex + index, rowCount)
        {
            EndsConnection = error.IsFatal,
        };
    }

    [GeneratedRegex(
        PostgresError.StatementStart
        + @"[\s(]*(SELECT|WITH|VALUES|TABLE|FETCH|EXECUTE|(INSERT|UPDATE|DELETE|MERGE)\b.*\bRETURNING|COPY\b.*\bTO\s+STDOUT)\b",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.Singleline | RegexOptions.ExplicitCapture)]
    private static partial Regex ReturnsRows();

    /// <param name="substitute">The request with the statement that fails.</param>
    /// <param name="error">The ErrorResponse for the client.</param>
    /// <param name="earlierResults">The number of results before that of the statement.</param>
    /// <param name="remainingRows">The number of rows that the client gets.</param>
    private sealed class Injection(byte[] substitute, byte[] error, int earlierResults, int remainingRows) : MessageInjection(substitute)
    {
        private bool _isCut;

        public static byte[] AddFailure(ErrorSite site, int index)
        {
            var request = site.Bytes.Span;
            var range = PostgresInjection.FindMessage(request, site.Statement.TextIndex);
            if (request[range.Start] != 'Q')
            {
                return [.. request[..range.End], .. Compose('E', $"{Marker}\0\0\0\0\0"), .. request[range.End..]];
            }

            var sql = SqlRewriting.SurroundStatement(
                request[range][HeaderLength..^1], SqlDialect.DollarQuotes, index, before: [], after: [$"CLOSE {Marker}"]);
            return [.. request[..range.Start], .. Compose('Q', [.. sql, 0]), .. request[range.End..]];
        }

        protected override bool Forward(ReadOnlySpan<byte> message, IBufferWriter<byte> toClient)
        {
            var type = (char)message[0];
            if (type == 'E' && _isCut)
            {
                toClient.Write(error);
                WasInjected = true;
                return true;
            }

            var endsResult = type is 'C' or 'I' or 's';
            if (earlierResults > 0)
            {
                earlierResults -= endsResult ? 1 : 0;
            }
            else if (!_isCut)
            {
                // The letters in lower case are those of COPY.
                _isCut = endsResult || type == 'c' || (type is 'D' or 'd' && remainingRows-- == 0);
            }

            if (!_isCut || type is 'S' or 'A' or 'Z')
            {
                toClient.Write(message);
            }

            return type is 'E' or 'Z';
        }
    }
}
