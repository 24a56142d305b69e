using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>Lets sweeps read the connections to a server of a <see cref="CallbackServerSpec"/>, as they do for this kit.</summary>
public sealed class RedisProtocol : IWireProtocol
{
    /// <inheritdoc/>
    StatementRoles IWireProtocol.RolesWithoutDatabase => StatementRoles.Login | StatementRoles.Ping | StatementRoles.Subscription;

    /// <inheritdoc/>
    bool IWireProtocol.ClientsPipeline => true;

    /// <summary>Only StackExchange.Redis has these options.</summary>
    ServerAddressing IWireProtocol.Addressing => new()
    {
        ProductName = "Redis",
        DefaultPort = 6379,
        DefaultSockets = ["redis.sock", "redis-server.sock"],
        Schemes = ["redis", "rediss"],
        IsConnectionString = static keywords => keywords.ContainsKey("abortConnect") || keywords.ContainsKey("defaultDatabase")
            || keywords.ContainsKey("allowAdmin") || keywords.ContainsKey("syncTimeout"),
    };

    internal PublishingScripts PublishingScripts { get; } = new();

    internal ScriptTexts Scripts { get; } = new();

    internal CommandTable Commands { get; } = new();

    /// <inheritdoc/>
    public ProtocolReader CreateReader() => new RedisReader(this);
}
