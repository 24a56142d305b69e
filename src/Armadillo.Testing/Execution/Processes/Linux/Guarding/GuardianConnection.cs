using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Processes.Guarding;

/// <summary>
/// The host's end of the connection to the guardian: sends commands, receives their results, reports exits. One dedicated thread reads, so that an
/// exit needs no pool thread to be noticed.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class GuardianConnection
{
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan EndPollInterval = TimeSpan.FromMilliseconds(1);

    private readonly Stream _toGuardian;
    private readonly Stream _fromGuardian;
    private readonly Action _closeInput;
    private readonly Func<string> _readErrorOutput;
    private readonly Lock _sendLock = new();
    private readonly ConcurrentDictionary<int, TaskCompletionSource<Frame>> _pending = new();
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Action<Frame> _onExited;
    private int _lastRequestId;

    private GuardianConnection(Stream toGuardian, Stream fromGuardian, Action closeInput, Func<string> readErrorOutput, Action<Frame> onExited)
    {
        (_toGuardian, _fromGuardian, _closeInput, _readErrorOutput, _onExited) = (toGuardian, fromGuardian, closeInput, readErrorOutput, onExited);
        new Thread(Read) { IsBackground = true, Name = "armadillo guardian reader" }.Start();
    }

    /// <summary>The guardian itself, once it is <see cref="Ready"/>; the process that the host started only launches it.</summary>
    internal ProcessIdentity Identity { get; private set; }

    /// <summary>Completes when the guardian accepts commands; faults when it exits before that.</summary>
    internal Task Ready => _ready.Task;

    /// <summary>Completes when the guardian has closed its end, which it does by exiting.</summary>
    internal Task Ended => _ended.Task;

    /// <summary>Connects to a guardian that this process has started.</summary>
    /// <param name="process">The guardian.</param>
    /// <param name="onExited">Called for each exit of a server.</param>
    internal static GuardianConnection Open(Process process, Action<Frame> onExited)
    {
        var toGuardian = process.StandardInput.BaseStream;
        return new GuardianConnection(toGuardian, process.StandardOutput.BaseStream, toGuardian.Dispose, process.StandardError.ReadToEnd, onExited);
    }

    /// <summary>Takes over the servers of a guardian that another process has started.</summary>
    /// <param name="socket">Connected to the guardian.</param>
    /// <param name="onExited">Called for each exit of a server.</param>
    internal static GuardianConnection TakeOver(Socket socket, Action<Frame> onExited)
    {
        _ = ProcStat.TryRead(Environment.ProcessId, out var self);
        _ = socket.Send(new FrameWriter(FrameKind.TakeOver).Write(self.Pid).Write(self.StartTicks).Complete());
        var stream = new NetworkStream(socket, ownsSocket: true);
        return new GuardianConnection(stream, stream, () => socket.Shutdown(SocketShutdown.Send), static () => "", onExited);
    }

    /// <summary>Returns a number that identifies a request and, for launches, the instance.</summary>
    internal int CreateRequestId() => Interlocked.Increment(ref _lastRequestId);

    /// <summary>Sends a command and waits for its answer. <see langword="null"/> when the guardian has ended.</summary>
    internal async Task<Frame?> RequestAsync(int requestId, FrameWriter command)
    {
        var response = new TaskCompletionSource<Frame>(TaskCreationOptions.RunContinuationsAsynchronously);
        _pending[requestId] = response;
        try
        {
            lock (_sendLock)
            {
                _toGuardian.Write(command.Complete());
                _toGuardian.Flush();
            }
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException)
        {
            _ = _pending.TryRemove(requestId, out _);
            return null;
        }

        _ = await Task.WhenAny(response.Task, Ended).ConfigureAwait(false);
        _ = _pending.TryRemove(requestId, out _);
        return response.Task.IsCompletedSuccessfully ? await response.Task.ConfigureAwait(false) : null;
    }

    /// <summary>Sends a command with texts, once the guardian is ready, and waits until it was carried out.</summary>
    internal async Task SendAsync(FrameKind kind, params IEnumerable<string> values)
    {
        await Ready.ConfigureAwait(false);
        var requestId = CreateRequestId();
        var command = values.Aggregate(new FrameWriter(kind).Write(requestId), static (frame, value) => frame.Write(value));
        _ = await RequestAsync(requestId, command).ConfigureAwait(false);
    }

    /// <summary>Closes the host's side: unless the guardian was asked to keep the processes, it kills them, reports their exits and exits.</summary>
    internal void Close()
    {
        lock (_sendLock)
        {
            try
            {
                _closeInput();
            }
            catch (Exception exception) when (exception is IOException or SocketException or ObjectDisposedException)
            {
                // It is gone already.
            }
        }
    }

    /// <summary>Closes the host's side and waits until the guardian, and with it every process, is gone.</summary>
    internal async Task EndAsync()
    {
        // On the system's clock, whatever the injected one says: the processes are real, and the end must not hang.
        Close();
        try
        {
            await Ended.WaitAsync(EndTimeout, DebuggerClock.Shared).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // It waits for processes that not even SIGKILL ends (stuck in the kernel), or somebody suspended it.
            _ = ProcessHandle.Signal(Identity.Pid, Identity.StartTicks, LibC.SigKill);
            await Ended.WaitAsync(EndTimeout, DebuggerClock.Shared).ConfigureAwait(false);
        }

        // It closes its pipes a moment before it is gone.
        while (ProcStat.IsRunning(Identity.Pid, Identity.StartTicks))
        {
            await Task.Delay(EndPollInterval, TimeProvider.System).ConfigureAwait(false);
        }
    }

    private void Read()
    {
        var reader = new FrameReader();
        try
        {
            while (_fromGuardian.Read(reader.GetFreeSpace()) is var count and > 0)
            {
                reader.Advance(count);
                while (reader.TryTake(out var frame))
                {
                    Dispatch(frame);
                }
            }
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException)
        {
            // Treated like the end of the stream.
        }

        if (!_ready.Task.IsCompleted)
        {
            var errorOutput = _readErrorOutput().Trim();
            _ready.SetException(new ProcessLaunchException(
                $"The guardian process ended before it was ready, saying: {(errorOutput.Length > 0 ? errorOutput : "nothing")}. "
                + "Choose the portable launcher if it cannot run here."));
            _ = _ready.Task.Exception;
        }

        _ended.TrySetResult();
    }

    private void Dispatch(Frame frame)
    {
        if (frame.Kind == FrameKind.Ready)
        {
            Identity = new ProcessIdentity(frame.ReadInt32(), frame.ReadInt64());
            _ready.TrySetResult();
        }
        else if (frame.Kind == FrameKind.Exited)
        {
            _onExited(frame);
        }
        else if (_pending.TryRemove(frame.ReadInt32(), out var response))
        {
            response.TrySetResult(frame);
        }
    }
}
