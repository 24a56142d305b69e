using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Tests.Processes;

/// <summary>A private directory and a launcher for one test.</summary>
public sealed class Workbench
{
    public Workbench(ProcessLauncherKind kind)
        : this(ProcessLauncher.Create(kind))
    {
    }

    internal Workbench(IProcessLauncher launcher)
    {
        Directory = System.IO.Directory.CreateTempSubdirectory("armadillo-test-").FullName;
        Launcher = launcher;
    }

    public static string MisbehaverPath => Path.Combine(AppContext.BaseDirectory, "misbehaver");

    public string Directory { get; }

    internal IProcessLauncher Launcher { get; }

    public string OutputPath => Path.Combine(Directory, "stdout");

    public string ErrorPath => Path.Combine(Directory, "stderr");

    public static CancellationToken TimeoutToken => new CancellationTokenSource(TimeSpan.FromMinutes(2)).Token;

    internal ProcessLaunch CreateLaunch(string program, params string[] arguments) => new()
    {
        Name = "subject",
        FileName = program,
        Arguments = arguments,
        WorkingDirectory = Directory,
        Environment = new Dictionary<string, string> { ["PATH"] = Environment.GetEnvironmentVariable("PATH")!, ["DOTNET_TieredPGO"] = "0" },
        StandardOutputPath = OutputPath,
        StandardErrorPath = ErrorPath,
    };

    internal ProcessLaunch CreateMisbehaverLaunch(params string[] arguments) => CreateLaunch(MisbehaverPath, arguments);

    internal Task<IServerProcess> StartAsync(string program, params string[] arguments) =>
        Launcher.LaunchAsync(CreateLaunch(program, arguments), TimeoutToken);

    internal Task<IServerProcess> StartMisbehaverAsync(params string[] arguments) =>
        Launcher.LaunchAsync(CreateMisbehaverLaunch(arguments), TimeoutToken);

    public static bool IsRunning(ProcessIdentity process) => ProcStat.IsRunning(process.Pid, process.StartTicks);

    public static async Task<string> WaitForTextAsync(string path, string text)
    {
        var timeout = TimeoutToken;
        while (true)
        {
            var content = File.Exists(path) ? await File.ReadAllTextAsync(path, timeout) : "";
            if (content.Contains(text, StringComparison.Ordinal))
            {
                return content;
            }

            await Task.Delay(5, timeout);
        }
    }

    public static async Task WaitUntilAsync(Func<bool> condition, string failureMessage)
    {
        var timeout = TimeoutToken;
        while (!condition())
        {
            Assert.False(timeout.IsCancellationRequested, failureMessage);
            await Task.Delay(5, CancellationToken.None);
        }
    }

    public async Task CloseAsync()
    {
        await Launcher.DisposeAsync();
        System.IO.Directory.Delete(Directory, recursive: true);
    }
}
