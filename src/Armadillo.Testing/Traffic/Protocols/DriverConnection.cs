namespace Armadillo.Testing.Protocols;

/// <summary>One connection, as both its client and its reader know it.</summary>
/// <param name="Port">The port that the client has connected to.</param>
/// <param name="SessionId">The <see cref="ProtocolRequest.SessionId"/> of its requests.</param>
public readonly record struct DriverConnection(int Port, long SessionId);
