namespace Armadillo.Testing.Protocols;

/// <summary>What a statement does, as far as the statement itself shows.</summary>
public enum StatementOperation
{
    /// <summary>May change anything, as a procedure, a script or DDL does.</summary>
    Unknown,

    /// <summary>Concerns only the connection.</summary>
    Session,

    /// <summary>Begins a transaction.</summary>
    Begin,

    /// <summary>Commits a transaction.</summary>
    Commit,

    /// <summary>Rolls back a whole transaction.</summary>
    Rollback,

    /// <summary>Reads data.</summary>
    Read,

    /// <summary>Takes or releases locks. The statement may read data, and changes none.</summary>
    Lock,

    /// <summary>Inserts, changes or deletes data.</summary>
    Write,
}
