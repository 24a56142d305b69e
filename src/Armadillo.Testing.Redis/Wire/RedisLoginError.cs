using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>An error with which Redis refuses a new connection. Its first command stands for its login.</summary>
internal sealed class RedisLoginError : ServerError
{
    private readonly Func<ErrorSite, ErrorInjection> _inject;

    private RedisLoginError(string name, Func<ErrorSite, ErrorInjection> inject)
        : base(name)
    {
        _inject = inject;
        RefusedRoles = StatementRoles.Authentication;
    }

    public static RedisLoginError TooManyConnections { get; } = new("too many connections", static _ => ErrorInjection.CreateImmediate(
        substitute: default, ReplyInjection.ComposeError("ERR max number of clients reached"), endsConnection: true));

    public static RedisLoginError WrongPassword { get; } = new("wrong password", LockOut);

    public override string ServerKind => "Redis";

    public override bool BelongsTo(IWireProtocol? protocol) => protocol is RedisProtocol;

    public override string? FindReasonToIgnore(ErrorSite site) =>
        site.Statement.Roles.HasFlag(StatementRoles.Login) ? null : $"only a login gets '{this}', and this connection was open already";

    public override ErrorInjection Inject(ErrorSite site) => _inject(site);

    private static ErrorInjection LockOut(ErrorSite site)
    {
        var lockout = ((RedisReader)site.Reader).Lockout = new Lockout();
        return ErrorInjection.CreateImmediate(lockout.Refuse(site.Request), response: default, endsConnection: false);
    }
}
