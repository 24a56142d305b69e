using System.Runtime.Versioning;
using Armadillo.Testing.Misbehaver;
using Armadillo.Testing.Processes.Guarding;

namespace Armadillo.Testing.Tests.Processes;

[SupportedOSPlatform("linux")]
public sealed class GuardianFilesTests : IDisposable
{
    private readonly string _cache = Directory.CreateTempSubdirectory("armadillo-cache-").FullName;

    public void Dispose() => Directory.Delete(_cache, recursive: true);

    [Fact]
    public void The_cache_is_private_and_reused()
    {
        var first = GuardianFiles.Unpack("11.0.0", _cache);
        var second = GuardianFiles.Unpack("11.0.0", _cache);
        Assert.Equal(first.AssemblyPath, second.AssemblyPath);
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute,
            File.GetUnixFileMode(Path.GetDirectoryName(first.AssemblyPath)!));
        string?[] expected = [first.NativePath, first.AssemblyPath, first.ConfigurationPath];
        Assert.Equal(expected.OfType<string>().Order(), Directory.GetFiles(Path.GetDirectoryName(first.AssemblyPath)!).Order());
        second.Release();
        Assert.True(File.Exists(first.AssemblyPath));
    }

    [Fact]
    public void A_damaged_file_is_replaced()
    {
        var files = GuardianFiles.Unpack("11.0.0", _cache);
        var content = File.ReadAllBytes(files.AssemblyPath);
        File.WriteAllBytes(files.AssemblyPath, content[..100]);
        Assert.Equal(content, File.ReadAllBytes(GuardianFiles.Unpack("11.0.0", _cache).AssemblyPath));
    }

    [Fact]
    public void A_temporary_directory_replaces_an_unusable_cache()
    {
        var occupied = Path.Combine(_cache, "occupied");
        File.WriteAllText(occupied, "");
        var files = GuardianFiles.Unpack("11.0.0", occupied);
        Assert.True(File.Exists(files.AssemblyPath));
        files.Release();
        Assert.False(Directory.Exists(Path.GetDirectoryName(files.AssemblyPath)));
    }
}
