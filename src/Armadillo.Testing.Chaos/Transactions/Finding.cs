namespace Armadillo.Testing.Chaos.Transactions;

/// <summary>One example of an anomaly.</summary>
/// <param name="Anomaly">Its kind.</param>
/// <param name="Transactions">The indexes of the transactions that show it. The text calls them T1, T2 and so on.</param>
/// <param name="Text">What they did, in plain words.</param>
internal sealed record Finding(IsolationAnomaly Anomaly, IReadOnlyList<int> Transactions, string Text)
{
    public bool IsCycle { get; init; }

    public static string GetName(IsolationAnomaly anomaly) => anomaly switch
    {
        IsolationAnomaly.InventedValue => "an invented value",
        IsolationAnomaly.DuplicateValue => "a duplicate value",
        IsolationAnomaly.InternalInconsistency => "a read that contradicts its own transaction",
        IsolationAnomaly.IncompatibleOrder => "incompatible orders",
        IsolationAnomaly.G0 => "G0 (write cycle)",
        IsolationAnomaly.G1a => "G1a (aborted read)",
        IsolationAnomaly.G1b => "G1b (intermediate read)",
        IsolationAnomaly.G1c => "G1c (circular information flow)",
        IsolationAnomaly.LostUpdate => "a lost update",
        IsolationAnomaly.GSingle => "G-single (read skew)",
        IsolationAnomaly.GNonadjacent => "G-nonadjacent",
        IsolationAnomaly.G2Item => "G2-item (write skew)",
        _ => "a cycle through real time",
    };

    /// <summary>Returns the weakest guarantee that forbids an anomaly.</summary>
    public static IsolationGuarantee GetForbiddingLevel(IsolationAnomaly anomaly) => anomaly switch
    {
        <= IsolationAnomaly.G0 => IsolationGuarantee.ReadUncommitted,
        <= IsolationAnomaly.G1c => IsolationGuarantee.ReadCommitted,
        <= IsolationAnomaly.GNonadjacent => IsolationGuarantee.SnapshotIsolation,
        IsolationAnomaly.G2Item => IsolationGuarantee.Serializable,
        _ => IsolationGuarantee.StrictSerializable,
    };
}
