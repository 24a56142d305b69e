using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>A request of a scheduled run, in the order in which the servers have carried them out.</summary>
/// <param name="Action">The letter of its action, or that of the background jobs.</param>
/// <param name="Request">The request.</param>
/// <param name="Response">Null when it got none.</param>
internal sealed record ActionRequest(char Action, WireRequest Request, ProtocolResponse? Response);

/// <summary>One use of a table in a scheduled run.</summary>
/// <param name="use">What it does.</param>
/// <param name="step">Its request.</param>
/// <param name="position">The number of its request within the run.</param>
internal sealed class TracedUse(TableAccess use, ActionRequest step, int position)
{
    public TableAccess Use => use;

    public char Action => step.Action;

    public WireRequest Request => step.Request;

    public string Server => step.Request.Pattern.Server;

    public int Position => position;

    /// <summary>The number of the request that has made its change visible to others; null when none has.</summary>
    public int? CommitPosition { get; set; }

    /// <summary>Whether it has written the values that its row had already. Some servers do not count such a row.</summary>
    public bool HasKeptValues { get; set; }

    /// <summary>What the server has responded, such as <c>1 row</c>.</summary>
    public string Reply => step.Response?.Text ?? "";

    public bool IsWrite => use.Kind != TableAccessKind.Read;

    public bool HasError => step.Response is { ErrorCode: not null };

    public bool HasMatchedNothing => !HasKeptValues && step.Response is { RowCount: 0 };

    /// <summary>Whether it has changed data for good.</summary>
    public bool IsLasting => IsWrite && CommitPosition is not null && !HasError && !HasMatchedNothing;

    /// <summary>Returns whether the two may use the same row.</summary>
    public bool MayMeet(TracedUse other) => Server == other.Server && !use.HasOtherRowsThan(other.Use);

    /// <summary>Returns whether the two are known to use the same row.</summary>
    public bool HasSameRowAs(TracedUse other) => Server == other.Server && use.HasSameRowAs(other.Use);

    /// <summary>Returns whether it is a change of another action that had not been committed when a request ran.</summary>
    public bool IsHiddenFrom(TracedUse other) =>
        IsLasting && Action != other.Action && CommitPosition > other.Position && MayMeet(other)
            && !(Request.IsSql && use.InsertsOutsideOf(other.Use));
}
