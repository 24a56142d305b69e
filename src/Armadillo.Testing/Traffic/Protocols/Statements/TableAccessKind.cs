namespace Armadillo.Testing.Protocols;

/// <summary>What a statement does to a table, a collection or a group of keys.</summary>
public enum TableAccessKind
{
    /// <summary>Writes in a way that is none of the others.</summary>
    OtherWrite,

    /// <summary>Reads rows.</summary>
    Read,

    /// <summary>Adds rows.</summary>
    Insert,

    /// <summary>Changes rows.</summary>
    Update,

    /// <summary>Deletes rows.</summary>
    Delete,

    /// <summary>Sets the value of a key, whether or not the key exists.</summary>
    Overwrite,
}
