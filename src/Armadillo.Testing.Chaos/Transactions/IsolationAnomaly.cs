namespace Armadillo.Testing.Chaos;

/// <summary>Something that transactions cannot do when they run one after another.</summary>
public enum IsolationAnomaly
{
    /// <summary>A list has a value that nobody appended.</summary>
    InventedValue,

    /// <summary>A list has a value twice.</summary>
    DuplicateValue,

    /// <summary>A read lacks its own transaction's earlier appends, or has a later one.</summary>
    InternalInconsistency,

    /// <summary>Reads disagree about the order of the values in a list.</summary>
    IncompatibleOrder,

    /// <summary>Write cycle: transactions append to lists in different orders.</summary>
    G0,

    /// <summary>Aborted read: a transaction sees a value of one that has failed.</summary>
    G1a,

    /// <summary>Intermediate read: a transaction sees some of another one's appends to a list, but not the last.</summary>
    G1b,

    /// <summary>Circular information flow: a cycle of transactions that each see or follow the previous one's appends.</summary>
    G1c,

    /// <summary>Two transactions read the same state of a list, and both append to it.</summary>
    LostUpdate,

    /// <summary>Read skew: a cycle in which exactly one transaction misses an append.</summary>
    GSingle,

    /// <summary>A cycle in which several transactions miss an append, but never two in a row.</summary>
    GNonadjacent,

    /// <summary>Write skew: a cycle in which two transactions in a row miss an append.</summary>
    G2Item,

    /// <summary>A cycle that needs the order in time, such as a stale read.</summary>
    RealTime,
}
