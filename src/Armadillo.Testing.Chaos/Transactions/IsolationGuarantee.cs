namespace Armadillo.Testing.Chaos;

/// <summary>
/// An isolation level, in the terms of Adya's thesis. A database's level of the same name may promise less: REPEATABLE READ is
/// <see cref="SnapshotIsolation"/> in PostgreSQL, and only <see cref="ReadCommitted"/> in MySQL.
/// </summary>
/// <remarks>
/// In MariaDB 10.11, <c>REPEATABLE READ</c> is also only read committed. At every level, an acknowledged append that is missing from the
/// last reads is a violation.
/// </remarks>
public enum IsolationGuarantee
{
    /// <summary>Forbids G0, and reads that no order of the appends explains.</summary>
    ReadUncommitted,

    /// <summary>Also forbids G1a, G1b and G1c.</summary>
    ReadCommitted,

    /// <summary>Also forbids lost updates, G-single and G-nonadjacent. It allows write skew.</summary>
    SnapshotIsolation,

    /// <summary>Also forbids G2-item. Lists have no predicate reads, so this is also Adya's repeatable read.</summary>
    Serializable,

    /// <summary>Also requires a transaction to take effect after all those that had ended when it began.</summary>
    StrictSerializable,
}
