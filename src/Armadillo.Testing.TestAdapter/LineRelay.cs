using System.IO.Pipes;
using System.Text;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.TestAdapter;

/// <summary>Receives the lines that <see cref="TestHostPipe"/> sends, and writes them to the standard output of the test host.</summary>
internal sealed class LineRelay(NamedPipeServerStream pipe)
{
    private readonly Lock _lock = new();
    private readonly List<string> _earlierLines = [];
    private Action<string>? _repeat;

    /// <summary>Starts to listen, and tells this process and its children where. Returns null if the pipe cannot be created.</summary>
    public static LineRelay? TryStart()
    {
        // Short, because macOS allows 104 characters for the path of a socket, and its temporary directory takes half of them.
        var name = $"armadillo-{Guid.NewGuid():N}"[..26];
        NamedPipeServerStream pipe;
        try
        {
            pipe = new NamedPipeServerStream(name, PipeDirection.InOut, 1, PipeTransmissionMode.Byte, PipeOptions.CurrentUserOnly);
        }
        catch (Exception)
        {
            // Each system has its own exceptions for this, and none of them may fail the run.
            return null;
        }

        var relay = new LineRelay(pipe);
        new Thread(relay.Listen) { IsBackground = true, Name = "Armadillo console lines" }.Start();
        Environment.SetEnvironmentVariable(TestHostPipe.NameVariable, name);
        if (HostPlatform.IsPosix)
        {
            // Deletes the file of the socket.
            AppDomain.CurrentDomain.ProcessExit += (_, _) => pipe.Dispose();
        }

        return relay;
    }

    /// <summary>Also passes all earlier and later lines to a second destination.</summary>
    public void RepeatTo(Action<string> repeat)
    {
        lock (_lock)
        {
            _repeat = repeat;
            _earlierLines.ForEach(repeat);
            _earlierLines.Clear();
        }
    }

    private void Listen()
    {
        try
        {
            while (true)
            {
                pipe.WaitForConnection();
                Receive();
                pipe.Disconnect();
            }
        }
        catch (Exception)
        {
            // An exception would end the test host. Without the pipe, the library writes to its own standard output.
            pipe.Dispose();
        }
    }

    private void Receive()
    {
        try
        {
            using var reader = new BinaryReader(pipe, Encoding.UTF8, leaveOpen: true);
            Show(reader.ReadString());
            pipe.WriteByte(0);

            // Waits for the sender to close its end, because Windows discards unread data at a disconnection.
            _ = pipe.ReadByte();
        }
        catch (IOException)
        {
            // The sender has exited.
        }
    }

    private void Show(string line)
    {
        using var console = Console.OpenStandardOutput();
        console.Write(Encoding.UTF8.GetBytes(line + Environment.NewLine));

        // VSTest refuses an empty message.
        if (string.IsNullOrWhiteSpace(line))
        {
            return;
        }

        lock (_lock)
        {
            (_repeat ?? _earlierLines.Add)(line);
        }
    }
}
