using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Armadillo.Testing.Native;
using Microsoft.Win32.SafeHandles;

namespace Armadillo.Testing.Processes;

/// <summary>
/// Creates a process on Windows. <see cref="System.Diagnostics.Process"/> can neither start one in a job nor send its output to a file,
/// and each of its pipes blocks a thread (dotnet/runtime issue 81896).
/// </summary>
[SupportedOSPlatform("windows")]
internal static unsafe partial class WindowsProcessStart
{
    /// <summary>The device that discards output and has no input.</summary>
    internal const string NullDevice = @"\\.\NUL";

    private const uint DetachedProcess = 0x8;
    private const uint UnicodeEnvironment = 0x400;
    private const uint ExtendedStartupInformation = 0x80000;
    private const uint NoWindow = 0x8000000;
    private const uint UseStandardHandles = 0x100;
    private const uint Inherit = 1;
    private const uint FromEnd = 2;
    private const nuint HandleList = 0x20002;
    private const nuint JobList = 0x2000D;

    /// <summary>Starts a process that is in the job from its first moment, and inherits no handles but its three streams.</summary>
    /// <param name="launch">What to start; its file name is a full path.</param>
    /// <param name="job">The job.</param>
    /// <param name="hasConsole">Whether it gets an invisible console of its own, through which Ctrl+C reaches only this job.</param>
    /// <exception cref="Win32Exception">Windows refused.</exception>
    /// <exception cref="FormatException">An argument cannot be passed.</exception>
    internal static WindowsProcess Start(ProcessLaunch launch, WindowsJob job, bool hasConsole)
    {
        var command = WindowsCommandLine.Create(launch.FileName, launch.Arguments);
        using var token = launch.DropAdministratorRights ? WindowsRestrictedToken.Create() : null;
        using var input = OpenStream(NullDevice, FileAccess.Read);
        using var output = OpenStream(launch.StandardOutputPath, FileAccess.Write);
        using var appending = launch.SharesErrorFile ? AppendingFile.Open(launch.StandardErrorPath) : null;
        using var error = appending is not null ? MakeInheritable(appending.SafeFileHandle)
            : launch.StandardErrorPath == launch.StandardOutputPath ? null
            : OpenStream(launch.StandardErrorPath, FileAccess.Write);
        var streams = stackalloc nint[] { input.DangerousGetHandle(), output.DangerousGetHandle(), (error ?? output).DangerousGetHandle() };
        var jobHandle = job.DangerousGetHandle();

        nuint size = 0;
        _ = InitializeProcThreadAttributeList(null, 2, 0, ref size);
        var attributes = stackalloc nint[((int)size / sizeof(nint)) + 1];
        Check(InitializeProcThreadAttributeList(attributes, 2, 0, ref size));
        try
        {
            // No handle may be in the list twice.
            Check(UpdateProcThreadAttribute(attributes, 0, HandleList, streams, (error is null ? 2 : 3) * sizeof(nint), 0, 0));
            Check(UpdateProcThreadAttribute(attributes, 0, JobList, &jobHandle, sizeof(nint), 0, 0));
            var startup = new WindowsStartup
            {
                Size = sizeof(WindowsStartup),
                Flags = UseStandardHandles,
                Input = streams[0],
                Output = streams[1],
                Error = streams[2],
                Attributes = (nint)attributes,
            };
            var flags = UnicodeEnvironment | ExtendedStartupInformation | (hasConsole ? NoWindow : DetachedProcess);
            var environment = ComposeEnvironment(launch.Environment.Concat(command.Variables));
            var directory = Path.GetFullPath(launch.WorkingDirectory);

            // Windows may write to the command line.
            fixed (char* line = $"{command}\0".ToCharArray())
            {
                ProcessInformation created;
                Check(token is null
                    ? CreateProcessW(command.Executable, line, 0, 0, 1, flags, environment, directory, &startup, &created)
                    : CreateProcessAsUserW(token, command.Executable, line, 0, 0, 1, flags, environment, directory, &startup, &created));
                _ = WindowsProcess.CloseHandle(created.Thread);
                return new WindowsProcess(created.Process, created.Pid);
            }
        }
        finally
        {
            DeleteProcThreadAttributeList(attributes);
            GC.KeepAlive(job);
        }
    }

    /// <summary>Windows wants the names sorted, and ignores their case: of <c>Path</c> and <c>PATH</c>, the later one counts.</summary>
    private static string ComposeEnvironment(IEnumerable<KeyValuePair<string, string>> variables)
    {
        // Without this one, a process cannot open a socket.
        var sorted = new SortedDictionary<string, string>(StringComparer.OrdinalIgnoreCase)
        {
            ["SystemRoot"] = Environment.GetFolderPath(Environment.SpecialFolder.Windows),
        };
        foreach (var (name, value) in variables)
        {
            sorted[name] = value;
        }

        return string.Concat(sorted.Select(variable => $"{variable.Key}={variable.Value}\0"));
    }

    /// <summary>Opens a file at its end, as a shell does. Cygwin and Git Bash cannot write to a handle that may only append.</summary>
    private static SafeFileHandle OpenStream(string path, FileAccess access)
    {
        var file = File.OpenHandle(path, FileMode.Open, access, FileShare.ReadWrite | FileShare.Delete);
        _ = SetFilePointerEx(file, 0, 0, FromEnd);
        return MakeInheritable(file);
    }

    private static SafeFileHandle MakeInheritable(SafeFileHandle file)
    {
        _ = SetHandleInformation(file, Inherit, Inherit);
        return file;
    }

    private static void Check(int result)
    {
        if (result == 0)
        {
            throw new Win32Exception();
        }
    }

    [LibraryImport("kernel32.dll", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    private static partial int CreateProcessW(
        string executable, char* commandLine, nint processSecurity, nint threadSecurity, int inheritHandles, uint flags,
        string environment, string directory, WindowsStartup* startup, ProcessInformation* created);

    [LibraryImport("advapi32.dll", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    private static partial int CreateProcessAsUserW(
        SafeHandle token, string executable, char* commandLine, nint processSecurity, nint threadSecurity, int inheritHandles, uint flags,
        string environment, string directory, WindowsStartup* startup, ProcessInformation* created);

    [LibraryImport("kernel32.dll", SetLastError = true)]
    private static partial int InitializeProcThreadAttributeList(void* list, int count, uint flags, ref nuint size);

    [LibraryImport("kernel32.dll", SetLastError = true)]
    private static partial int UpdateProcThreadAttribute(
        void* list, uint flags, nuint attribute, void* value, nint size, nint previousValue, nint returnedSize);

    [LibraryImport("kernel32.dll")]
    private static partial void DeleteProcThreadAttributeList(void* list);

    [LibraryImport("kernel32.dll")]
    private static partial int SetFilePointerEx(SafeHandle file, long distance, nint newPosition, uint origin);

    [LibraryImport("kernel32.dll")]
    private static partial int SetHandleInformation(SafeHandle handle, uint mask, uint flags);

    /// <summary>PROCESS_INFORMATION.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct ProcessInformation
    {
        public nint Process;
        public nint Thread;
        public int Pid;
        public int ThreadId;
    }
}

/// <summary>STARTUPINFOEXW.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct WindowsStartup
{
    public int Size;
    public nint Reserved;
    public nint Desktop;
    public nint Title;
    public fixed int Window[7];
    public uint Flags;
    public short ShowWindow;
    public short RuntimeDataSize;
    public nint RuntimeData;
    public nint Input;
    public nint Output;
    public nint Error;
    public nint Attributes;
}
