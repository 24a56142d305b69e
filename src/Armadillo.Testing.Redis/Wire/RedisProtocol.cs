using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>Lets sweeps read the connections to a server of a <see cref="CallbackServerSpec"/>, as they do for this kit.</summary>
public sealed class RedisProtocol : IWireProtocol
{
    /// <inheritdoc/>
    StatementRoles IWireProtocol.RolesWithoutDatabase => StatementRoles.Login | StatementRoles.Ping | StatementRoles.Subscription;

    internal PublishingScripts PublishingScripts { get; } = new();

    internal ScriptTexts Scripts { get; } = new();

    internal CommandTable Commands { get; } = new();

    /// <inheritdoc/>
    public ProtocolReader CreateReader() => new RedisReader(this);
}
