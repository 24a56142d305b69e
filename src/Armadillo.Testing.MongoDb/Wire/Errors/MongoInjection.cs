using System.Buffers;
using Armadillo.Testing.Protocols.Injection;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>Sends the server some commands in place of the client's, one after another, and then responds to the client.</summary>
internal abstract class MongoInjection : ErrorInjection
{
    private readonly ArrayBufferWriter<byte> _received = new();
    private IEnumerator<BsonDocument>? _commands;

    protected MongoInjection(SentCommand command)
        : base(ReadOnlyMemory<byte>.Empty)
    {
        Command = command;
        HoldsLaterRequests = true;
    }

    protected SentCommand Command { get; }

    /// <summary>The response to the last command of <see cref="Converse"/>. The client gets its final value.</summary>
    protected BsonDocument Response { get; set; } = [];

    protected bool IsResponseOk => Response.GetValue("ok", 0).ToBoolean();

    public sealed override bool TryRewrite(ref ReadOnlySpan<byte> data, IBufferWriter<byte> toClient, IBufferWriter<byte> toServer)
    {
        // The server sends nothing but the one response.
        _received.Write(data);
        data = [];
        if (_commands is not null && !TryReadResponse())
        {
            return false;
        }

        _commands ??= Converse().GetEnumerator();
        if (_commands.MoveNext())
        {
            toServer.Write(WireMessage.Write(_commands.Current, Command.Id, responseTo: 0));
            return false;
        }

        toClient.Write(WireMessage.Write(Response, id: 0, responseTo: Command.Id));
        return true;
    }

    /// <summary>Yields each command for the server, and goes on when <see cref="Response"/> has its response.</summary>
    protected abstract IEnumerable<BsonDocument> Converse();

    /// <summary>Replaces the response with the failure of the whole command. The times stay, because sessions depend on them.</summary>
    protected void FailCommand(BsonDocument error)
    {
        var times = Response.Where(field => field.Name is "$clusterTime" or "operationTime");
        Response = new BsonDocument("ok", 0.0).AddRange(error).AddRange(times);
        WasInjected = true;
    }

    private bool TryReadResponse()
    {
        if (!WireMessage.IsComplete(_received.WrittenSpan))
        {
            return false;
        }

        Response = WireMessage.Read(_received.WrittenSpan) ?? throw new InvalidDataException("The server's response cannot be read.");
        _received.ResetWrittenCount();
        return true;
    }
}
