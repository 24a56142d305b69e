using System.Runtime.InteropServices;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Tests.Processes;

/// <summary>Structures that Windows reads and writes have the layout of its documents, on 64 bits.</summary>
public sealed class WindowsStructureTests
{
    [Fact]
    public void Limits_of_a_job()
    {
        Assert.Equal(144, Marshal.SizeOf<JobLimits>());
        Assert.Equal(16, Marshal.OffsetOf<JobLimits>(nameof(JobLimits.Flags)));
        Assert.Equal(64, Marshal.OffsetOf<JobLimits>(nameof(JobLimits.Counters)));
        Assert.Equal(112, Marshal.OffsetOf<JobLimits>(nameof(JobLimits.ProcessMemory)));
    }

    [Fact]
    public void Startup_information_of_a_process()
    {
        Assert.Equal(112, Marshal.SizeOf<WindowsStartup>());
        Assert.Equal(60, Marshal.OffsetOf<WindowsStartup>(nameof(WindowsStartup.Flags)));
        Assert.Equal(80, Marshal.OffsetOf<WindowsStartup>(nameof(WindowsStartup.Input)));
    }

    [Fact]
    public void Information_about_a_file()
    {
        Assert.Equal(52, Marshal.SizeOf<WindowsFileInformation>());
        Assert.Equal(44, Marshal.OffsetOf<WindowsFileInformation>(nameof(WindowsFileInformation.IndexHigh)));
        Assert.Equal(48, Marshal.OffsetOf<WindowsFileInformation>(nameof(WindowsFileInformation.IndexLow)));
    }
}
