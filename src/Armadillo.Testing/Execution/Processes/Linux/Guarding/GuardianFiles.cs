using System.Runtime.Versioning;
using System.Text;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Processes.Guarding;

/// <summary>The guardian's program on disk, unpacked once per user and version: an assembly for dotnet and, if there is one, a native program.</summary>
/// <param name="NativePath">The native program, if any. Starts in a tenth of the time, but needs a C library at least as new as that of its build.</param>
/// <param name="AssemblyPath">The assembly.</param>
/// <param name="ConfigurationPath">Its runtime configuration.</param>
/// <param name="TemporaryDirectory">Where they are when they are not in the cache.</param>
internal sealed record GuardianFiles(string? NativePath, string AssemblyPath, string ConfigurationPath, string? TemporaryDirectory)
{
    private const int CompareBufferSize = 64 * 1024;
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly string _nativePrefix = $"armadillo-guardian-{HostPlatform.LinuxRuntimeIdentifier}-";

    [SupportedOSPlatform("linux")]
    internal static GuardianFiles Unpack(string runtimeVersion) => Unpack(runtimeVersion, FindUserCache());

    [SupportedOSPlatform("linux")]
    internal static GuardianFiles Unpack(string runtimeVersion, string? cache)
    {
        if (cache is not null)
        {
            try
            {
                var directory = Path.Combine(cache, "armadillo-testing");
                Directory.CreateDirectory(directory, OwnerOnly);

                // Fails when it belongs to somebody else, who could replace the program behind our back.
                File.SetUnixFileMode(directory, OwnerOnly);
                return UnpackInto(directory, runtimeVersion, isTemporary: false);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                // No writable home directory (containers, build users): a new private directory works as well.
            }
        }

        return UnpackInto(Directory.CreateTempSubdirectory("armadillo-").FullName, runtimeVersion, isTemporary: true);
    }

    /// <summary>Unpacks only the assembly, with a configuration that dotnet finds by its name.</summary>
    [SupportedOSPlatform("windows")]
    internal static GuardianFiles UnpackPortable()
    {
        try
        {
            return UnpackTo(Directory.CreateDirectory(Path.Combine(HostPlatform.CacheDirectory, "armadillo-testing")), isTemporary: false);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The cache is read-only, or another test host has just written the file and runs it.
            return UnpackTo(Directory.CreateTempSubdirectory("armadillo-"), isTemporary: true);
        }

        static GuardianFiles UnpackTo(DirectoryInfo directory, bool isTemporary)
        {
            var assembly = FindAssemblyResource();
            var configuration = new MemoryStream(Encoding.UTF8.GetBytes(CreateRuntimeConfiguration("11.0.0")));
            return new(
                NativePath: null,
                WriteIfChanged(directory.FullName, assembly, OpenResource(assembly)),
                WriteIfChanged(directory.FullName, Path.ChangeExtension(assembly, ".runtimeconfig.json"), configuration),
                isTemporary ? directory.FullName : null);
        }
    }

    /// <summary>Removes what was unpacked for this launcher alone; the cache stays.</summary>
    internal void Release()
    {
        if (TemporaryDirectory is not null && Directory.Exists(TemporaryDirectory))
        {
            Directory.Delete(TemporaryDirectory, recursive: true);
        }
    }

    private static string? FindUserCache() =>
        Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { } cacheHome && Path.IsPathRooted(cacheHome) ? cacheHome
        : Environment.GetFolderPath(Environment.SpecialFolder.UserProfile) is { Length: > 0 } home ? Path.Combine(home, ".cache")
        : null;

    private static GuardianFiles UnpackInto(string directory, string runtimeVersion, bool isTemporary)
    {
        // The build puts a hash of the content into each name.
        var resources = typeof(GuardianFiles).Assembly.GetManifestResourceNames();
        var native = Array.Find(resources, static name => name.StartsWith(_nativePrefix, StringComparison.Ordinal));
        var assembly = FindAssemblyResource();
        var configuration = new MemoryStream(Encoding.UTF8.GetBytes(CreateRuntimeConfiguration(runtimeVersion)));
        return new(
            native is null ? null : WriteIfChanged(directory, native, OpenResource(native)),
            WriteIfChanged(directory, assembly, OpenResource(assembly)),
            WriteIfChanged(directory, $"{Path.GetFileNameWithoutExtension(assembly)}-{runtimeVersion}.runtimeconfig.json", configuration),
            isTemporary ? directory : null);
    }

    private static string FindAssemblyResource() => typeof(GuardianFiles).Assembly.GetManifestResourceNames().FirstOrDefault(static name =>
            name.StartsWith("armadillo-guardian-", StringComparison.Ordinal) && name.EndsWith(".dll", StringComparison.Ordinal))
        ?? throw new ProcessLaunchException("Armadillo.Testing.dll lacks its guardian; the package is damaged, reinstall it.");

    /// <summary>Writes a file unless it exists with the same content: a truncated or changed one is replaced.</summary>
    private static string WriteIfChanged(string directory, string name, Stream content)
    {
        using var source = content;
        var path = Path.Combine(directory, name);
        if (File.Exists(path) && HasSameContent(path, source))
        {
            return path;
        }

        var temporaryPath = $"{path}.{Guid.NewGuid():N}";
        source.Position = 0;
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (HostPlatform.IsPosix)
        {
            options.UnixCreateMode = OwnerOnly;
        }

        using (var file = new FileStream(temporaryPath, options))
        {
            source.CopyTo(file);
        }

        File.Move(temporaryPath, path, overwrite: true);
        return path;
    }

    /// <summary>Compares block by block: whole files in memory would slow down the first start of each test process.</summary>
    private static bool HasSameContent(string path, Stream content)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        var (one, other) = (new byte[CompareBufferSize], new byte[CompareBufferSize]);
        int count;
        do
        {
            count = file.ReadAtLeast(one, one.Length, throwOnEndOfStream: false);
            if (count != content.ReadAtLeast(other, other.Length, throwOnEndOfStream: false) || !one.AsSpan(0, count).SequenceEqual(other.AsSpan(0, count)))
            {
                return false;
            }
        }
        while (count == one.Length);

        return true;
    }

    private static Stream OpenResource(string name) => typeof(GuardianFiles).Assembly.GetManifestResourceStream(name)!;

    private static string CreateRuntimeConfiguration(string version) => $$"""
        {
          "runtimeOptions": {
            "tfm": "net11.0",
            "rollForward": "Major",
            "framework": { "name": "Microsoft.NETCore.App", "version": "{{version}}" },
            "configProperties": {
              "System.GC.Server": false,
              "System.GC.Concurrent": false,
              "System.GC.HeapHardLimit": 33554432,
              "System.Globalization.Invariant": true,
              "System.Runtime.TieredPGO": false
            }
          }
        }
        """;
}
