using System.Runtime.CompilerServices;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>An error of MongoDB. It gets the whole command, of which the reader keeps only the beginning.</summary>
internal abstract class MongoError(string name) : ServerError(name)
{
    /// <summary>A point asks about each statement of a batch, which is parsed only once.</summary>
    private readonly ConditionalWeakTable<ProtocolRequest, SentCommand?> _commands = [];

    public override string ServerKind => "MongoDB";

    public override bool BelongsTo(IWireProtocol? protocol) => protocol is MongoProtocol;

    public sealed override string? FindReasonToIgnore(ErrorSite site)
    {
        if (!site.Request.HasResponse)
        {
            return "an unacknowledged write gets no error";
        }

        return Read(site) is { } command ? FindReasonToIgnore(site, command) : null;
    }

    public sealed override ErrorInjection Inject(ErrorSite site)
    {
        if (Read(site) is not { } command)
        {
            throw new NotSupportedException("its BSON cannot be read, for example because a field is repeated");
        }

        return Inject(site, command);
    }

    protected virtual string? FindReasonToIgnore(ErrorSite site, SentCommand command) => null;

    protected abstract MongoInjection Inject(ErrorSite site, SentCommand command);

    protected SentCommand? Read(ErrorSite site) => _commands.GetValue(site.Request, _ => SentCommand.Read(site.Bytes.Span));
}
