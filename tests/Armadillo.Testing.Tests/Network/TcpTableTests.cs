using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Network;

namespace Armadillo.Testing.Tests.Network;

public sealed class TcpTableTests : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public TcpTableTests() => _listener.Start();

    private IPEndPoint Server => (IPEndPoint)_listener.LocalEndpoint;

    public void Dispose() => _listener.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_way_to_read_a_socket_gives_its_inode_and_its_unread_bytes(bool isDualStack)
    {
        using var client = isDualStack ? new TcpClient() : new TcpClient(AddressFamily.InterNetwork);
        await client.ConnectAsync(Server);
        using var accepted = await _listener.AcceptSocketAsync();
        await accepted.SendAsync(new byte[7]);
        await client.Client.ReceiveAsync(new byte[1], SocketFlags.Peek);
        var local = (IPEndPoint)accepted.RemoteEndPoint!;

        TcpSocket[] sockets =
        [
            TcpTable.Find([(local, Server)])[(local, Server)],
            Repeat(TcpTable.ReadEstablished),
            Repeat(() => TcpTable.ReadFiles("/proc/net", [TcpSocketState.Established]).ConvertAll(socket => socket.Unmap())),
        ];

        var expected = (new FileInfo($"/proc/self/fd/{client.Client.Handle}").LinkTarget, Server, 7L);
        Assert.All(sockets, socket => Assert.Equal(expected, ($"socket:[{socket.Inode}]", socket.Remote, socket.UnreadBytes)));

        // A list can miss a socket while others come and go.
        TcpSocket Repeat(Func<List<TcpSocket>> read) =>
            Enumerable.Range(0, 20).SelectMany(_ => read()).First(socket => socket.Local.Equals(local) && socket.Remote.Equals(Server));
    }

    [Fact]
    public void A_listener_is_not_taken_for_a_connection_on_its_port() =>
        Assert.Empty(TcpTable.Find([(Server, new IPEndPoint(IPAddress.Loopback, 1))]));
}
