namespace Armadillo.Testing.Protocols;

/// <summary>What a request does to the data of a server.</summary>
public enum RequestKind
{
    /// <summary>It concerns only the connection, such as a login, a heartbeat or <c>BEGIN</c>. Sweeps let it pass.</summary>
    Session,

    /// <summary>It reads data, so it can change places with another read.</summary>
    Read,

    /// <summary>It may change data, or take or release a lock. This is also the kind of a request whose meaning is unknown.</summary>
    Write,
}
