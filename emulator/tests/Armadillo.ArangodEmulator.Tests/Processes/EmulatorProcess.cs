using System.Collections;
using Armadillo.ArangodEmulator.Storage;
using Armadillo.Testing;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Processes;

namespace Armadillo.ArangodEmulator.Tests.Processes;

/// <summary>
/// The real program, with its lines. Killed at the end of the test, whatever happened; when the test host dies before, by the
/// guardian that started it.
/// </summary>
internal sealed class EmulatorProcess : IAsyncDisposable
{
    private static readonly TimeSpan _patience = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan _look = TimeSpan.FromMilliseconds(15);
    private static readonly IProcessLauncher _launcher = ProcessLauncher.Create(ProcessLauncherKind.Linux);

    private readonly ScratchDirectory _outputs = new();
    private readonly IServerProcess _process;
    private readonly StreamReader _reader;
    private readonly List<string> _output = [];
    private string _unfinishedLine = "";
    private int _linesSearched;
    private bool _disposed;

    private EmulatorProcess((string Name, string Value)[] variables, IEnumerable<string> arguments)
    {
        var environment = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().ToDictionary(static v => (string)v.Key, static v => (string)v.Value!);
        foreach (var (name, value) in variables)
        {
            environment[name] = value;
        }

        _process = _launcher.LaunchAsync(
            new ProcessLaunch
            {
                Name = "emulator",
                FileName = EmulatorBuild.Program,
                Arguments = [.. arguments],
                WorkingDirectory = Environment.CurrentDirectory,
                Environment = environment,
                StandardOutputPath = _outputs.At("stdout"),
                StandardErrorPath = _outputs.At("stderr"),
            },
            CancellationToken.None).GetAwaiter().GetResult();
        _reader = new(new FileStream(_outputs.At("stdout"), FileMode.OpenOrCreate, FileAccess.Read, FileShare.ReadWrite));
    }

    public int Id => _process.Identity.Pid;

    public bool HasExited => _process.Exited.IsCompleted;

    public IReadOnlyList<string> Output
    {
        get
        {
            lock (_output)
            {
                ReadOn();
                return [.. _output];
            }
        }
    }

    /// <remarks>A server shows this variable where it is set, and machines differ in whether it is.</remarks>
    public static EmulatorProcess Start(params IEnumerable<string> arguments) => Start(("HOSTNAME", "emulator-test"), arguments);

    public static EmulatorProcess Start((string Name, string Value) variable, params IEnumerable<string> arguments) => Start([variable], arguments);

    public static EmulatorProcess Start((string Name, string Value)[] variables, params IEnumerable<string> arguments) => new(variables, arguments);

    public void Signal(int number) => Assert.Equal(0, NativeCalls.Kill(Id, number));

    /// <summary>Stops the process and waits until it stands still: the kernel may let threads run on for a moment after the signal.</summary>
    public Task SuspendAsync() => _process.SuspendAsync(CancellationToken.None).AsTask();

    /// <summary>Reads on until a line holds the text; fails when the output ends before.</summary>
    public async Task<string> WaitForAsync(string text)
    {
        using var limit = new CancellationTokenSource(_patience);
        Task exited = _process.Exited;
        for (var isLast = false; !isLast; await exited.WaitAsync(_look).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing))
        {
            isLast = HasExited || limit.IsCancellationRequested;
            for (var lines = Output; _linesSearched < lines.Count;)
            {
                if (lines[_linesSearched++] is var line && line.Contains(text, StringComparison.Ordinal))
                {
                    return line;
                }
            }
        }

        throw new InvalidOperationException($"'{text}' never came. Output:\n{string.Join('\n', Output)}\n{Errors}");
    }

    public Task<string> WaitUntilReadyAsync() => WaitForAsync("is ready for business");

    /// <summary>How the kernel says that it ended.</summary>
    public Task<ProcessExit> WaitAsync() => _process.Exited.WaitAsync(_patience);

    /// <summary>The exit code; fails when a signal ended the program.</summary>
    public async Task<int> WaitForExitAsync() =>
        (await WaitAsync()) is { ExitCode: { } code } ? code : throw new InvalidOperationException($"the program was {await WaitAsync()}");

    /// <summary>The signal that ended the program; fails when it has left by itself.</summary>
    public async Task<int> WaitForDeathAsync() =>
        (await WaitAsync()) is { Signal: { } signal } ? signal.Number : throw new InvalidOperationException($"the program left with {await WaitAsync()}");

    /// <summary>SIGKILL, and the end.</summary>
    public Task KillAsync()
    {
        Signal(Signals.Kill);
        return WaitAsync();
    }

    public async Task<(int ExitCode, string Errors)> WaitForEndAsync() => (await WaitForExitAsync(), Errors);

    public async ValueTask DisposeAsync()
    {
        if (_disposed)
        {
            return;
        }

        // The emulator has no children, so nothing has to search all processes for them.
        await _process.SignalAsync(ProcessSignal.Kill, CancellationToken.None);
        await _process.Exited;
        lock (_output)
        {
            ReadOn();
            _disposed = true;
        }

        _reader.Dispose();
        _outputs.Dispose();
    }

    private string Errors => File.ReadAllText(_outputs.At("stderr"));

    private void ReadOn()
    {
        // Asked before reading: what comes after the exit is all there.
        var isLast = HasExited;
        var lines = (_unfinishedLine + (_disposed ? "" : _reader.ReadToEnd())).Split('\n');
        var isWhole = isLast && lines[^1].Length > 0;
        _output.AddRange(isWhole ? lines : lines[..^1]);
        _unfinishedLine = isWhole ? "" : lines[^1];
    }
}
