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
    private Loan? _loan;
    private bool _isClosed;
    private bool _isLoanDue;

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

    /// <summary>Whether it has run its last command. Only the thread that serves it may ask.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Waits for sockets or commands of some loops, and handles them. No other thread may serve these loops.</summary>
    public static void Serve(IReadOnlyList<LinkLoop> loops, ReadySockets ready)
    {
        ready.Clear();
        foreach (var loop in loops)
        {
            // Counted before the sockets are examined, so that a fault begins and ends after all data that was sent before the call.
            ready.CommandCounts.Add(loop._commands.Count);
            loop.ListSockets(ready);
        }

        Socket.Select(ready.Readable, ready.Writable, ready.Failed, ready.CommandCounts.Exists(static count => count > 0) ? 0 : -1);
        foreach (var loop in loops)
        {
            loop.Dispatch(ready);
        }

        for (var index = 0; index < loops.Count; index++)
        {
            loops[index].RunCommands(ready.CommandCounts[index]);
        }
    }

    /// <summary>Stops its own thread until <see cref="EndLoan"/>, so that another can serve it.</summary>
    /// <returns>False when another thread serves it already, or it has ended.</returns>
    public bool TryLend()
    {
        var loan = new Loan();
        if (Interlocked.CompareExchange(ref _loan, loan, null) is not null || !Post(() => _isLoanDue = true))
        {
            return false;
        }

        loan.Begun.Task.GetAwaiter().GetResult();
        return true;
    }

    /// <summary>Lets its own thread serve it again.</summary>
    public void EndLoan() => Interlocked.Exchange(ref _loan, null)!.Ended.SetResult();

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
            Post(() => HasEnded = true);
            _isClosed = true;
        }

        _thread.Join();
        _signal.Dispose();
    }

    private void Run()
    {
        LinkLoop[] loops = [this];
        var ready = new ReadySockets();
        while (!HasEnded)
        {
            Serve(loops, ready);
            if (_isLoanDue)
            {
                _isLoanDue = false;
                var loan = Volatile.Read(ref _loan)!;
                loan.Begun.SetResult();
                loan.Ended.Task.GetAwaiter().GetResult();
            }
        }

        _sockets.Values.ToList().ForEach(socket => Close(socket, reset: true));
    }

    private void ListSockets(ReadySockets ready)
    {
        ready.Readable.Add(_signal);
        foreach (var (socket, state) in _sockets)
        {
            if (state.WantsToRead)
            {
                ready.Readable.Add(socket);
            }

            if (state.WantsToWrite || state.IsConnecting)
            {
                ready.Writable.Add(socket);
            }

            if (state.IsConnecting)
            {
                // Windows reports a refused connection only there.
                ready.Failed.Add(socket);
            }
        }
    }

    private void Dispatch(ReadySockets ready)
    {
        Dispatch(ready.Writable, static socket => socket.OnWritable());
        Dispatch(ready.Failed, static socket => socket.OnWritable());
        Dispatch(ready.Readable, static socket => socket.OnReadable());
        if (ready.Readable.Contains(_signal))
        {
            _signal.Receive(Buffer, SocketFlags.None, out _);
        }
    }

    private void RunCommands(int count)
    {
        while (count-- > 0 && _commands.TryDequeue(out var command))
        {
            command();
        }
    }

    private void Dispatch(List<Socket> sockets, Action<LinkSocket> notify)
    {
        foreach (var socket in sockets)
        {
            // An earlier one may have closed it, or it may belong to another loop.
            if (_sockets.TryGetValue(socket, out var state))
            {
                notify(state);
            }
        }
    }

    private sealed class Loan
    {
        public TaskCompletionSource Begun { get; } = new();

        public TaskCompletionSource Ended { get; } = new();
    }
}

/// <summary>The lists for one round of a thread that serves loops. They are reused, because there is a round for each packet.</summary>
internal sealed class ReadySockets
{
    public List<Socket> Readable { get; } = [];

    public List<Socket> Writable { get; } = [];

    public List<Socket> Failed { get; } = [];

    /// <summary>How many commands each loop had at the start of the round.</summary>
    public List<int> CommandCounts { get; } = [];

    public void Clear()
    {
        Readable.Clear();
        Writable.Clear();
        Failed.Clear();
        CommandCounts.Clear();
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
