using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Records;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Tests.Readers;

/// <summary>Records what a real client and a real server say to each other, and replays it to the readers in random slices.</summary>
internal sealed class Transcript : IDisposable
{
    private const int Seeds = 50;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly List<(int Connection, bool IsRequest, byte[] Bytes)> _chunks = [];
    private readonly Instance _server;

    public Transcript(Instance server)
    {
        _server = server;
        _listener.Start();
        _ = AcceptAsync();
    }

    private delegate void OnEnded(ProtocolRequest request, ProtocolResponse? response);

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>The connection string of the server, with the port of the recorder.</summary>
    public string ConnectionString =>
        _server.Access["connectionString"].Replace($"{_server.ClientEndpoint!.Port}", $"{Port}", StringComparison.Ordinal);

    /// <summary>Reads the chunks, and checks that each slicing gives the same result.</summary>
    /// <returns>Each request except those of the session, with its outcome. One with an effect begins with an exclamation mark.</returns>
    public static List<string> Read(Func<IWireProtocol> createProtocol, List<(int Connection, bool IsRequest, byte[] Bytes)> chunks)
    {
        var whole = Read(createProtocol(), chunks, () => int.MaxValue);
        Assert.Equal(whole, Read(createProtocol(), chunks, () => 1));
        for (var seed = 0; seed < Seeds; seed++)
        {
            var random = new Random(seed);
            var sliced = Read(createProtocol(), chunks, () => 1 + random.Next(1 << random.Next(14)));
            Assert.True(whole.SequenceEqual(sliced), $"Seed {seed} gives:\n{string.Join('\n', sliced)}");
        }

        return whole;
    }

    /// <inheritdoc cref="Read(Func{IWireProtocol}, List{ValueTuple{int, bool, byte[]}})"/>
    public List<string> Read()
    {
        lock (_chunks)
        {
            return Read(_server.Plan.Spec.CreateProtocol!, _chunks);
        }
    }

    /// <summary>Reads a long conversation in one slicing only.</summary>
    public List<string> ReadOnce()
    {
        lock (_chunks)
        {
            return Read(_server.Plan.Spec.CreateProtocol!(), _chunks, () => int.MaxValue);
        }
    }

    public List<ProtocolRequest> ListRequests()
    {
        var requests = new List<ProtocolRequest>();
        lock (_chunks)
        {
            Read(_server.Plan.Spec.CreateProtocol!(), _chunks, () => int.MaxValue, (request, _) => requests.Add(request));
        }

        return requests;
    }

    /// <summary>Returns the effects without rows that a sweep would find in the conversation.</summary>
    public List<string> ListRowlessEffects(TableGraph? schema = null)
    {
        var log = new List<LoggedRequest>();
        lock (_chunks)
        {
            Read(_server.Plan.Spec.CreateProtocol!(), _chunks, () => int.MaxValue, (request, response) => log.Add(Log(request, response)));
        }

        return [.. RowlessEffects.Find(log, _ => schema is null ? [] : [schema]).Select(effect => effect.Name)];
    }

    /// <summary>Returns a request that has reached a store, as the log of a run has it.</summary>
    public static LoggedRequest Log(ProtocolRequest request, ProtocolResponse? response) =>
        new(Describe(request), response, RequestFate.Completed);

    /// <summary>Returns a request as a scheduler sees it.</summary>
    public static WireRequest Describe(ProtocolRequest request) =>
        new(1, 1, new RequestPattern("db", request.Name, request.Pattern), request.Kind)
        {
            Original = request,
            Text = request.Text,
            MayHaveEffect = request.MayHaveEffect,
            HasResponse = request.HasResponse,
            Footprint = request.Footprint,
            EffectsWithoutRows = request.EffectsWithoutRows,
            ConfirmingResponses = request.ConfirmingResponses,
            SqlEntries = request.SqlEntries,
        };

    public void Dispose() => _listener.Dispose();

    private static List<string> Read(
        IWireProtocol protocol, List<(int Connection, bool IsRequest, byte[] Bytes)> chunks, Func<int> getSize, OnEnded? onEnded = null)
    {
        var lines = new List<string>();
        var connections = new Dictionary<int, (ProtocolReader Reader, Queue<ProtocolRequest> Pending)>();
        foreach (var (connection, isRequest, bytes) in chunks)
        {
            if (!connections.TryGetValue(connection, out var state))
            {
                state = connections[connection] = (protocol.CreateReader(), []);
            }

            for (var offset = 0; offset < bytes.Length;)
            {
                ReadOnlySpan<byte> slice = bytes.AsSpan(offset, Math.Min(getSize(), bytes.Length - offset));
                offset += slice.Length;
                while (!slice.IsEmpty)
                {
                    var (reader, pending) = state;
                    var line = isRequest
                        ? ReadRequest(reader, pending, ref slice, onEnded)
                        : ReadResponse(reader, pending, ref slice, onEnded);
                    lines.AddRange(line is null ? [] : [line]);
                }
            }
        }

        return lines;
    }

    private static string? ReadRequest(
        ProtocolReader reader, Queue<ProtocolRequest> pending, ref ReadOnlySpan<byte> slice, OnEnded? onEnded)
    {
        var request = reader.ReadRequest(ref slice);
        if (request is { HasResponse: true })
        {
            pending.Enqueue(request);
        }
        else if (request is not null)
        {
            onEnded?.Invoke(request, response: null);
        }

        return request is { HasResponse: false, MayHaveEffect: true } ? $"! {request.Name}" : null;
    }

    private static string? ReadResponse(
        ProtocolReader reader, Queue<ProtocolRequest> pending, ref ReadOnlySpan<byte> slice, OnEnded? onEnded)
    {
        if (reader.ReadResponse(ref slice, pending.FirstOrDefault()) is not { } response)
        {
            return null;
        }

        // A sweep can hold only a request that has announced its effect.
        var request = pending.Dequeue();
        onEnded?.Invoke(request, response);
        var remark = response.HasEffect && !request.MayHaveEffect ? ", unannounced" : "";
        return request.Kind == RequestKind.Session ? null : $"{(response.HasEffect ? "! " : "")}{request.Name}: {response.Text}{remark}";
    }

    private async Task AcceptAsync()
    {
        for (var connection = 0; ; connection++)
        {
            _ = RelayAsync(await _listener.AcceptTcpClientAsync(), connection);
        }
    }

    private async Task RelayAsync(TcpClient client, int connection)
    {
        using var closesClient = client;
        using var server = new TcpClient();
        await server.ConnectAsync(IPAddress.Loopback, _server.Endpoint!.Port);
        await Task.WhenAny(CopyAsync(client, server, isRequest: true), CopyAsync(server, client, isRequest: false));

        async Task CopyAsync(TcpClient from, TcpClient to, bool isRequest)
        {
            var buffer = new byte[64 * 1024];
            while (await from.GetStream().ReadAsync(buffer) is > 0 and var count)
            {
                lock (_chunks)
                {
                    _chunks.Add((connection, isRequest, buffer[..count]));
                }

                await to.GetStream().WriteAsync(buffer.AsMemory(0, count));
            }
        }
    }
}
