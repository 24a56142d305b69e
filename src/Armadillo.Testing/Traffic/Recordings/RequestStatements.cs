using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.Recordings;

/// <summary>The statements that a request makes its server run, each of which is one entry of a recording.</summary>
internal sealed class RequestStatements
{
    public RequestStatements(ProtocolRequest request)
    {
        Request = request.Copy();
        foreach (var (index, statement) in Request.NewStatements.Index())
        {
            if (IsPlaceholder(statement))
            {
                MayHaveMore = true;
                continue;
            }

            Indexes.Add(index);
            if (IsOneCall)
            {
                break;
            }

            if (index + 1 < Request.NewStatements.Count && SqlRewriting.DefinesBody(statement))
            {
                MayHaveMore = true;
                break;
            }
        }
    }

    /// <summary>A copy of the request, which holds the statements.</summary>
    public ProtocolRequest Request { get; }

    /// <summary>Their positions in <see cref="ProtocolRequest.NewStatements"/>.</summary>
    public List<int> Indexes { get; } = [];

    /// <summary>Whether the request has text that cannot be divided into statements.</summary>
    public bool MayHaveMore { get; }

    /// <summary>Whether it is an HTTP request, which is one entry however many documents it has, like an insert of many rows.</summary>
    public bool IsOneCall => Request.HttpTarget is not null;

    /// <summary>Returns whether the end of a statement may be missing.</summary>
    public bool IsCut(int index) => IsPlaceholder(Request.NewStatements.ElementAtOrDefault(index + 1));

    /// <summary>The reader puts a statement without a source in place of the text that it has not kept.</summary>
    private bool IsPlaceholder(RequestStatement? statement) =>
        statement is { IsSql: true, Source: null, Operation: StatementOperation.Unknown } && Request.ReadStatements is not null;
}
