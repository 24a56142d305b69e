namespace Armadillo.Testing.Protocols;

/// <summary>What a request is to a transaction of several requests.</summary>
public enum TransactionRole
{
    /// <summary>It is neither of the others.</summary>
    None,

    /// <summary>It writes, and its change lasts only if a later request commits.</summary>
    Write,

    /// <summary>It commits the writes of earlier requests.</summary>
    Commit,
}
