using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Armadillo.Testing;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Diagnostics;


namespace ClusterTour.Tests;

/// <summary>The tour as a user runs it, in its own process and with its own root directory.</summary>
internal sealed partial class RunningTour : IAsyncDisposable
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(5);
    private readonly Process _process;
    private readonly List<string> _lines = [];
    private readonly SemaphoreSlim _lineAdded = new(0);
    private readonly Task<string> _error;
    private readonly Task _reading;

    public RunningTour(params string[] arguments)
        : this(variables: [], arguments)
    {
    }

    public RunningTour(Dictionary<string, string> variables, params string[] arguments)
    {
        Root = Directory.CreateTempSubdirectory("armadillo-tour-tests-").FullName;
        var start = new ProcessStartInfo(DotnetPath) { RedirectStandardOutput = true, RedirectStandardError = true };
        string[] all = [Path.Combine(AppContext.BaseDirectory, "ClusterTour.dll"), "--plain", "--root", Root, .. arguments];
        foreach (var argument in all)
        {
            start.ArgumentList.Add(argument);
        }

        foreach (var (name, value) in variables)
        {
            start.Environment[name] = value;
        }

        _process = Process.Start(start)!;
        Identity = RunningProcess.Find(_process.Id)!.Value;
        _error = _process.StandardError.ReadToEndAsync();
        _reading = ReadAsync();
    }

    public string Root { get; }

    public ProcessIdentity Identity { get; }

    /// <summary>Every line of standard output so far.</summary>
    public IReadOnlyList<string> Lines
    {
        get
        {
            lock (_lines)
            {
                return [.. _lines];
            }
        }
    }

    public Task<string> Error => _error;

    /// <summary>Every instance launched so far, parsed from the output. Null if its process has exited.</summary>
    public IReadOnlyDictionary<string, ProcessIdentity?> Instances => Lines
        .Select(l => Launched().Match(l))
        .Where(m => m.Success)
        .GroupBy(m => m.Groups["name"].Value)
        .ToDictionary(g => g.Key, g => RunningProcess.Find(int.Parse(g.Last().Groups["pid"].Value, CultureInfo.InvariantCulture)));

    /// <summary>The program that runs this test.</summary>
    private static string DotnetPath => Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..", "dotnet"));

    public async Task<string> WaitForLineAsync(string text)
    {
        using var timeout = new CancellationTokenSource(DefaultTimeout);
        while (true)
        {
            if (Lines.FirstOrDefault(l => l.Contains(text, StringComparison.Ordinal)) is { } line)
            {
                return line;
            }

            Assert.False(_reading.IsCompleted, $"It ended without '{text}':\n{string.Join('\n', Lines)}");
            await Task.WhenAny(_lineAdded.WaitAsync(timeout.Token), _reading);
            timeout.Token.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Waits until the tour exits and returns its exit code.</summary>
    public async Task<int> WaitForExitAsync(TimeSpan? within = null)
    {
        await _process.WaitForExitAsync().WaitAsync(within ?? DefaultTimeout);
        await _reading;
        return _process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
            await _process.WaitForExitAsync();
        }

        _process.Dispose();
        _lineAdded.Dispose();
        Directory.Delete(Root, recursive: true);
    }

    private async Task ReadAsync()
    {
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            lock (_lines)
            {
                _lines.Add(line);
            }

            _lineAdded.Release();
        }
    }

    [GeneratedRegex(@" s  (?<name>\S+) +launched, pid (?<pid>\d+)$")]
    private static partial Regex Launched();
}
