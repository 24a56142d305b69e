using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Armadillo.Testing.Links;

/// <summary>
/// The thread that serves all sockets of the links of one topology. It alone touches listeners, connections and the state of faults, so
/// they need no locks. It is not a thread of the pool, which a test may exhaust with clients that block until the link has forwarded.
/// </summary>
/// <remarks>Timers and the lookups of callers have dedicated threads for the same reason.</remarks>
internal sealed class LinkLoop : IDisposable
{
    /// <summary>Copies of it stay below the size of the large object heap.</summary>
    private const int BufferSize = 80 * 1024;

    private readonly ConcurrentQueue<Action> _commands = new();
    private readonly Dictionary<Socket, LinkSocket> _sockets = [];
    private readonly Socket _signal = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private readonly Lock _lock = new();
    private readonly Thread _thread;
    private readonly long _startTimestamp;
    private bool _isClosed;
    private bool _hasEnded;

    public LinkLoop(TimeProvider time)
    {
        Time = time;
        _startTimestamp = time.GetTimestamp();
        _signal.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _signal.Connect(_signal.LocalEndPoint!);
        _signal.Blocking = false;
        _thread = new Thread(Run) { IsBackground = true, Name = "Armadillo links" };
        _thread.UnsafeStart();
    }

    public TimeProvider Time { get; }

    /// <summary>Time since the loop began.</summary>
    public TimeSpan Now => Time.GetElapsedTime(_startTimestamp);

    /// <summary>Receives the data of every connection in turn.</summary>
    public byte[] Buffer { get; } = new byte[BufferSize];

    /// <summary>Runs a command on the loop, after the data that has arrived so far. Does nothing when the loop has ended.</summary>
    /// <returns>Whether it will run.</returns>
    public bool Post(Action command)
    {
        lock (_lock)
        {
            if (_isClosed)
            {
                return false;
            }

            _commands.Enqueue(command);

            // When this fails because the buffer is full, the loop wakes up anyway.
            _signal.Send([0], SocketFlags.None, out _);
            return true;
        }
    }

    /// <summary>Runs a command on the loop and blocks until it has run, which is brief: the loop never waits for a socket.</summary>
    /// <returns>Its result; the default when the loop has ended.</returns>
    public T? Invoke<T>(Func<T> command)
    {
        var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        return Post(Run) ? result.Task.GetAwaiter().GetResult() : default;

        void Run()
        {
            try
            {
                result.SetResult(command());
            }
            catch (Exception e)
            {
                result.SetException(e);
            }
        }
    }

    /// <inheritdoc cref="Invoke{T}"/>
    public void Invoke(Action command) => Invoke(() =>
    {
        command();
        return true;
    });

    /// <summary>Takes over a socket, until <see cref="Close"/>.</summary>
    public LinkSocket Add(Socket socket, Action onReadable, Action onWritable)
    {
        socket.Blocking = false;
        return _sockets[socket] = new LinkSocket(socket, onReadable, onWritable);
    }

    /// <param name="socket">The socket; nothing happens when it is null or closed.</param>
    /// <param name="reset">Whether the other end sees a reset instead of a normal end.</param>
    public void Close(LinkSocket? socket, bool reset)
    {
        if (socket is not null && _sockets.Remove(socket.Socket))
        {
            socket.Socket.Close(timeout: reset ? 0 : -1);
        }
    }

    /// <summary>Resets all sockets and ends the thread.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            Post(() => _hasEnded = true);
            _isClosed = true;
        }

        _thread.Join();
        _signal.Dispose();
    }

    private void Run()
    {
        List<Socket> readable = [], writable = [], failed = [];
        while (!_hasEnded)
        {
            // Counted before the sockets are examined, so that a fault begins and ends after all data that was sent before the call.
            var commandCount = _commands.Count;
            ListSockets(readable, writable, failed);
            Socket.Select(readable, writable, failed, commandCount > 0 ? 0 : -1);
            Dispatch(writable, static socket => socket.OnWritable());
            Dispatch(failed, static socket => socket.OnWritable());
            Dispatch(readable, static socket => socket.OnReadable());
            if (readable.Contains(_signal))
            {
                _signal.Receive(Buffer, SocketFlags.None, out _);
            }

            while (commandCount-- > 0 && _commands.TryDequeue(out var command))
            {
                command();
            }
        }

        _sockets.Values.ToList().ForEach(socket => Close(socket, reset: true));
    }

    private void ListSockets(List<Socket> readable, List<Socket> writable, List<Socket> failed)
    {
        readable.Clear();
        writable.Clear();
        failed.Clear();
        readable.Add(_signal);
        foreach (var (socket, state) in _sockets)
        {
            if (state.WantsToRead)
            {
                readable.Add(socket);
            }

            if (state.WantsToWrite || state.IsConnecting)
            {
                writable.Add(socket);
            }

            if (state.IsConnecting)
            {
                // Windows reports a refused connection only there.
                failed.Add(socket);
            }
        }
    }

    private void Dispatch(List<Socket> sockets, Action<LinkSocket> notify)
    {
        foreach (var socket in sockets)
        {
            // An earlier one may have closed it.
            if (_sockets.TryGetValue(socket, out var state))
            {
                notify(state);
            }
        }
    }
}

/// <summary>A socket that never blocks, and what its owner waits for.</summary>
internal sealed class LinkSocket(Socket socket, Action onReadable, Action onWritable)
{
    public Socket Socket => socket;

    public bool WantsToRead { get; set; }

    public bool WantsToWrite { get; set; }

    /// <summary>Whether its owner waits for the result of a connection attempt, which is reported as writable.</summary>
    public bool IsConnecting { get; set; }

    public void OnReadable() => onReadable();

    public void OnWritable() => onWritable();

    /// <summary>Ends a direction of the connection.</summary>
    /// <returns>Whether the connection was still intact.</returns>
    public bool TryShutDown(SocketShutdown direction)
    {
        try
        {
            socket.Shutdown(direction);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
