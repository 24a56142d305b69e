namespace Armadillo.Testing.Protocols.Dialects;

/// <summary>What an SQL function can do to tables, as its server declares. Each value includes the earlier ones.</summary>
public enum FunctionAccess
{
    /// <summary>Uses no table.</summary>
    None,

    /// <summary>May read any table.</summary>
    Read,

    /// <summary>May write any table.</summary>
    Write,
}
