using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Armadillo.Testing.Native;

/// <summary>
/// A job object of Windows: a process with all its descendants. No other process inherits the handle, so Windows kills them when this
/// process has ended, however it did.
/// </summary>
[SupportedOSPlatform("windows")]
internal sealed unsafe partial class WindowsJob() : SafeHandleZeroOrMinusOneIsInvalid(ownsHandle: true)
{
    private const int ProcessIdList = 3;
    private const int ExtendedLimitInformation = 9;
    private const int MoreData = 234;
    private const uint KillOnJobClose = 0x2000;

    /// <summary>Otherwise a crashed process lives on while Windows Error Reporting shows its dialog.</summary>
    private const uint DieOnUnhandledException = 0x400;

    /// <summary>SYNCHRONIZE, PROCESS_QUERY_INFORMATION and PROCESS_SUSPEND_RESUME.</summary>
    private const uint ProcessAccess = 0x100000 | 0x400 | 0x800;

    /// <exception cref="Win32Exception">Windows refused.</exception>
    public static WindowsJob Create()
    {
        var job = new WindowsJob();
        job.SetHandle(CreateObject(0, 0));
        var limits = new JobLimits { Flags = KillOnJobClose | DieOnUnhandledException };
        if (job.IsInvalid || SetInformation(job, ExtendedLimitInformation, &limits, (uint)sizeof(JobLimits)) == 0)
        {
            var error = new Win32Exception();
            job.Dispose();
            throw error;
        }

        return job;
    }

    /// <summary>Begins to kill all its processes.</summary>
    public void Terminate(int exitCode) => _ = TerminateObject(this, exitCode);

    /// <summary>Opens the processes that run in it. The caller disposes them.</summary>
    public List<WindowsProcess> OpenProcesses()
    {
        List<WindowsProcess> processes = [];
        foreach (var pid in ListProcessIds())
        {
            // It may have exited meanwhile, and its PID may belong to another process.
            var process = new WindowsProcess(OpenProcess(ProcessAccess, 0, pid), pid);
            if (!process.IsInvalid && IsProcessInJob(process, this, out var isInJob) != 0 && isInJob != 0 && !process.HasExited)
            {
                processes.Add(process);
            }
            else
            {
                process.Dispose();
            }
        }

        return processes;
    }

    protected override bool ReleaseHandle() => WindowsProcess.CloseHandle(handle) != 0;

    private int[] ListProcessIds()
    {
        // JOBOBJECT_BASIC_PROCESS_ID_LIST: two counts, then the PIDs.
        for (var size = 1024; ; size *= 4)
        {
            fixed (byte* list = new byte[size])
            {
                if (QueryInformation(this, ProcessIdList, list, size, 0) != 0)
                {
                    return Array.ConvertAll(new Span<nint>(list + 8, ((int*)list)[1]).ToArray(), pid => (int)pid);
                }
            }

            if (Marshal.GetLastPInvokeError() != MoreData)
            {
                throw new Win32Exception();
            }
        }
    }

    [LibraryImport("kernel32.dll", EntryPoint = "CreateJobObjectW", SetLastError = true)]
    private static partial nint CreateObject(nint security, nint name);

    [LibraryImport("kernel32.dll", EntryPoint = "SetInformationJobObject", SetLastError = true)]
    private static partial int SetInformation(SafeHandle job, int kind, JobLimits* information, uint length);

    [LibraryImport("kernel32.dll", EntryPoint = "QueryInformationJobObject", SetLastError = true)]
    private static partial int QueryInformation(SafeHandle job, int kind, byte* information, int length, nint returnedLength);

    [LibraryImport("kernel32.dll", EntryPoint = "TerminateJobObject")]
    private static partial int TerminateObject(SafeHandle job, int exitCode);

    [LibraryImport("kernel32.dll")]
    private static partial int IsProcessInJob(SafeHandle process, SafeHandle job, out int isInJob);

    [LibraryImport("kernel32.dll")]
    private static partial nint OpenProcess(uint access, int isInheritable, int pid);
}

/// <summary>JOBOBJECT_EXTENDED_LIMIT_INFORMATION.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct JobLimits
{
    public long ProcessTime;
    public long JobTime;
    public uint Flags;
    public nuint MinWorkingSet;
    public nuint MaxWorkingSet;
    public uint ActiveProcesses;
    public nuint Affinity;
    public uint Priority;
    public uint Scheduling;
    public InputOutput Counters;
    public nuint ProcessMemory;
    public nuint JobMemory;
    public nuint PeakProcessMemory;
    public nuint PeakJobMemory;

    /// <summary>IO_COUNTERS.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal struct InputOutput
    {
        public ulong Reads;
        public ulong Writes;
        public ulong Others;
        public ulong BytesRead;
        public ulong BytesWritten;
        public ulong OtherBytes;
    }
}
