using System.Buffers;
using System.Text;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.MariaDb.Wire;

/// <summary>Error 1040 as the first packet. It has no SQLSTATE, because the server does not know the client's protocol yet.</summary>
internal sealed class RefusedGreeting : ServerError
{
    private const int Number = 1040;

    public RefusedGreeting()
        : base("too many connections") => RefusedRoles = StatementRoles.Authentication;

    public override string ServerKind => "MariaDB and MySQL";

    public override bool ComesUnasked => true;

    public override bool BelongsTo(IWireProtocol? protocol) => protocol is MariaDbProtocol;

    public override string? FindReasonToIgnore(ErrorSite site) =>
        site.Statement.Roles == StatementRoles.Authentication ? null : "the server had greeted this connection already";

    public override ErrorInjection Inject(ErrorSite site) => new Injection { EndsConnection = true };

    private sealed class Injection() : PacketInjection([])
    {
        protected override bool Forward(ReadOnlySpan<byte> packet, IBufferWriter<byte> toClient, IBufferWriter<byte> toServer)
        {
            if (IsError)
            {
                toClient.Write(packet);
                return true;
            }

            // The server blocks a host that breaks off too many handshakes, so it gets the login of an unknown user.
            byte[] capabilities = [0x01, 0x82, 0, 0];
            byte[] login = [.. capabilities, .. new byte[28], .. Encoding.ASCII.GetBytes(Marker), 0, 0];
            toServer.Write(PacketScanner.Compose(sequenceNumber: 1, login));
            toClient.Write(PacketScanner.Compose(sequenceNumber: 0, [0xFF, Number & 0xFF, Number >> 8, .. "Too many connections"u8]));
            WasInjected = true;
            return true;
        }
    }
}
