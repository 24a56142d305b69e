using System.Diagnostics;
using System.Globalization;
using Armadillo.ArangodEmulator.Logging;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Storage;

/// <summary>--pid-file: refuses to start twice, removed at a clean end.</summary>
internal sealed class PidFile : IDisposable
{
    private readonly string _path;

    private PidFile(string path) => _path = path;

    public static PidFile? Write(string path)
    {
        if (path.Length == 0)
        {
            return null;
        }

        if (File.Exists(path)
            && int.TryParse(File.ReadAllText(path).Trim(), CultureInfo.InvariantCulture, out var pid)
            && pid != Environment.ProcessId
            && IsRunning(pid))
        {
            throw new FatalException(
                LogIds.Unknown, "startup", $"pid-file '{path}' exists and server with pid {pid} is still running", ExitCodes.AlreadyRunning);
        }

        File.WriteAllText(path, Environment.ProcessId.ToString(CultureInfo.InvariantCulture) + "\n");
        return new PidFile(path);
    }

    public void Dispose() => File.Delete(_path);

    private static bool IsRunning(int pid)
    {
        if (!OperatingSystem.IsWindows())
        {
            return NativeCalls.Kill(pid, 0) == 0;
        }

        try
        {
            Process.GetProcessById(pid).Dispose();
            return true;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }
}
