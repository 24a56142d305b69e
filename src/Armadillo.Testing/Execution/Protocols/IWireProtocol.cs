namespace Armadillo.Testing.Protocols;

/// <summary>The protocol of one server, through which sweeps understand its connections.</summary>
public interface IWireProtocol
{
    /// <summary>Creates the reader for a new connection. All readers of a server run on one thread, so they may share state.</summary>
    ProtocolReader CreateReader();
}
