namespace Armadillo.Testing.ArangoDb;

/// <summary>What a user may do with a database or a collection.</summary>
public enum ArangoAccess
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>Read documents.</summary>
    ReadOnly,

    /// <summary>Read and write documents. In a database, also create and drop collections and indexes.</summary>
    ReadWrite,
}

internal static class ArangoAccessLevels
{
    /// <summary>Returns the level as the HTTP API names it.</summary>
    public static string ToGrant(this ArangoAccess access) => access switch
    {
        ArangoAccess.None => "none",
        ArangoAccess.ReadOnly => "ro",
        ArangoAccess.ReadWrite => "rw",
        _ => throw new ArgumentOutOfRangeException(nameof(access), access, null),
    };
}
