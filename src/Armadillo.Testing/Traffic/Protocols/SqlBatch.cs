namespace Armadillo.Testing.Protocols;

/// <summary>What the statements of one request do.</summary>
internal sealed class SqlBatch
{
    public RequestKind Kind { get; private set; }

    public bool HasQuery { get; set; }

    public bool HasChange { get; set; }

    /// <summary>The number of its statements whose responses do not count what they change.</summary>
    public int UnknownCount { get; set; }

    public bool HasUnknown => UnknownCount > 0;

    /// <inheritdoc cref="ProtocolRequest.HasCallInWrite"/>
    public bool HasCallInWrite { get; set; }

    public bool RollsBack { get; set; }

    public bool MayCommit { get; set; }

    /// <summary>The number of its commits and rollbacks.</summary>
    public int EndCount { get; set; }

    /// <summary>The number of its rollbacks, including those to a savepoint.</summary>
    public int RollbackCount { get; set; }

    /// <summary>Whether a statement may commit without saying so, as a procedure can.</summary>
    public bool MayCommitInside { get; set; }

    /// <summary>Whether it rolls back writes to tables that may not support that.</summary>
    public bool MayKeepPart { get; set; }

    public bool MayKeepChanges => MayCommitInside || MayKeepPart;

    /// <summary>Whether a statement follows a commit, so that an error does not undo everything.</summary>
    public bool GoesOnAfterCommit { get; set; }

    public bool ReturnsChangedRows { get; set; }

    public bool TakesSnapshot { get; set; }

    public SqlFootprint Footprint { get; } = new();

    public string? CommitName { get; set; }

    public string? ShortText { get; set; }

    public TransactionRole TransactionRole
    {
        get
        {
            if (MayCommit)
            {
                return EndCount > 0 && !HasChange && !HasUnknown ? TransactionRole.Commit : TransactionRole.None;
            }

            return (HasChange || HasUnknown) && !MayKeepChanges ? TransactionRole.Write : TransactionRole.None;
        }
    }

    public void Raise(RequestKind kind) => Kind = kind > Kind ? kind : Kind;
}
