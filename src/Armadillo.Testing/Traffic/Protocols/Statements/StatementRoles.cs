namespace Armadillo.Testing.Protocols;

/// <summary>What a statement is to its connection. Failure points can select it by that, even if it uses no data.</summary>
[Flags]
public enum StatementRoles
{
    /// <summary>It is none of the others.</summary>
    None = 0,

    /// <summary>Opens the session. Each connection has one such statement.</summary>
    Login = 1,

    /// <summary>Asks for admission to the server before the client has named a database.</summary>
    Authentication = 2,

    /// <summary>Checks that the server responds.</summary>
    Ping = 4,

    /// <summary>Subscribes to channels or to a queue.</summary>
    Subscription = 8,

    /// <summary>Acknowledges or rejects a message from a queue.</summary>
    Acknowledgement = 16,

    /// <summary>Declares a queue or an exchange.</summary>
    Declaration = 32,

    /// <summary>Binds or unbinds a queue or an exchange.</summary>
    Binding = 64,
}
