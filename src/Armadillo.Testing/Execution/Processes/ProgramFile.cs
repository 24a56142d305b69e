using System.Buffers.Binary;
using System.Runtime.Versioning;
using System.Text;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Processes;

/// <summary>
/// Finds the program of a launch and refuses what exec(2) would refuse, with a message that says what to do. Done before
/// the launch because a program behind a wrapper can only report such errors as exit code 126 or 127.
/// </summary>
internal static class ProgramFile
{
    private const int HeaderBytes = 4096;

    /// <summary>Full path of the program, checked.</summary>
    [UnsupportedOSPlatform("windows")]
    internal static string Resolve(ProcessLaunch launch)
    {
        var path = launch.FileName.Contains('/', StringComparison.Ordinal)
            ? Path.GetFullPath(launch.FileName)
            : SearchPath.Find(launch.FileName)
                ?? throw CreateLaunchException(
                    launch, $"no file '{launch.FileName}' in any directory of PATH. Install it, extend PATH, or give its path.");
        if (Directory.Exists(path))
        {
            throw CreateLaunchException(launch, $"'{path}' is a directory. Give the path of the program in it.");
        }

        if (!File.Exists(path))
        {
            throw CreateLaunchException(launch, $"the program '{path}' does not exist. Check the path, or build it first.");
        }

        if (Posix.Access(path, Posix.AccessExecute) != 0)
        {
            throw CreateLaunchException(launch, $"'{path}' is not executable for this user. Run: chmod +x '{path}'");
        }

        CheckHeader(launch, path);
        return path;
    }

    /// <summary>Whether tools can find functions of the program by name; also true for a script, whose interpreter has its own symbols.</summary>
    internal static bool HasSymbols(string path)
    {
        const int SymbolTable = 2;
        const int DynamicSymbolTable = 11;
        const int SectionHeaderBytes = 64;
        using var file = File.OpenHandle(path);
        Span<byte> header = stackalloc byte[64];
        if (RandomAccess.Read(file, header, 0) < header.Length || !header.StartsWith("\u007fELF"u8) || header[4] != 2 || header[5] != 1)
        {
            return true;
        }

        var sections = new byte[BinaryPrimitives.ReadUInt16LittleEndian(header[60..]) * SectionHeaderBytes];
        var length = RandomAccess.Read(file, sections, BinaryPrimitives.ReadInt64LittleEndian(header[40..]));
        for (var start = 0; start + SectionHeaderBytes <= length; start += SectionHeaderBytes)
        {
            if (BinaryPrimitives.ReadInt32LittleEndian(sections.AsSpan(start + 4)) is SymbolTable or DynamicSymbolTable)
            {
                return true;
            }
        }

        return false;
    }

    internal static ProcessLaunchException CreateLaunchException(ProcessLaunch launch, string reason) =>
        new($"Cannot start '{launch.Name}': {reason}");

    [UnsupportedOSPlatform("windows")]
    private static void CheckHeader(ProcessLaunch launch, string path)
    {
        Span<byte> buffer = stackalloc byte[HeaderBytes];
        int length;
        try
        {
            using var file = File.OpenHandle(path);
            length = RandomAccess.Read(file, buffer, 0);
        }
        catch (UnauthorizedAccessException)
        {
            // Executable but not readable is legal.
            return;
        }

        ReadOnlySpan<byte> header = buffer[..length];
        if (header.StartsWith("#!"u8) && header.IndexOf((byte)'\n') is > 0 and var lineEnd && header[lineEnd - 1] == '\r')
        {
            throw CreateLaunchException(launch, $"'{path}' has Windows line endings, which become part of its interpreter's name. Run: sed -i 's/\\r$//' '{path}'");
        }

        var interpreter = header.StartsWith("#!"u8) ? ReadScriptInterpreter(header)
            : header.StartsWith("\u007fELF"u8) ? ReadElfInterpreter(header)
            : IsMachO(header) ? null
            : throw CreateLaunchException(
                launch,
                $"'{path}' is neither a binary nor a script with a '#!' line. Start its interpreter and pass it as an argument.");
        if (interpreter is not null && (!File.Exists(interpreter) || Posix.Access(interpreter, Posix.AccessExecute) != 0))
        {
            throw CreateLaunchException(
                launch,
                $"'{path}' needs the interpreter '{interpreter}', which is missing or not executable. "
                + "Install it, or correct the program's first line.");
        }
    }

    /// <summary>Whether it is a Mach-O program, for one architecture or several; the system decides whether it can run it.</summary>
    private static bool IsMachO(ReadOnlySpan<byte> header) => header.Length >= 4
        && BinaryPrimitives.ReadUInt32LittleEndian(header) is 0xFEEDFACF or 0xFEEDFACE or 0xBEBAFECA or 0xBFBAFECA;

    private static string ReadScriptInterpreter(ReadOnlySpan<byte> header)
    {
        var line = header[2..];
        var end = line.IndexOf((byte)'\n');
        line = (end < 0 ? line : line[..end]).Trim(" \t"u8);
        var space = line.IndexOfAny((byte)' ', (byte)'\t');
        return Encoding.UTF8.GetString(space < 0 ? line : line[..space]);
    }

    /// <summary>PT_INTERP of a 64-bit little-endian program; <see langword="null"/> when there is none or it lies beyond the header.</summary>
    private static string? ReadElfInterpreter(ReadOnlySpan<byte> header)
    {
        if (header.Length < 64 || header[4] != 2 || header[5] != 1)
        {
            return null;
        }

        var offset = BinaryPrimitives.ReadInt64LittleEndian(header[32..]);
        var size = BinaryPrimitives.ReadUInt16LittleEndian(header[54..]);
        var count = BinaryPrimitives.ReadUInt16LittleEndian(header[56..]);
        for (var index = 0; index < count; index++)
        {
            var start = offset + (index * size);
            if (start < 0 || start + 56 > header.Length)
            {
                return null;
            }

            var entry = header[(int)start..];
            var interpreterOffset = BinaryPrimitives.ReadInt64LittleEndian(entry[8..]);
            var length = BinaryPrimitives.ReadInt64LittleEndian(entry[32..]);
            if (BinaryPrimitives.ReadInt32LittleEndian(entry) == 3)
            {
                return interpreterOffset > 0 && length > 1 && interpreterOffset + length <= header.Length
                    ? Encoding.UTF8.GetString(header.Slice((int)interpreterOffset, (int)length - 1))
                    : null;
            }
        }

        return null;
    }
}

/// <summary>The directories of the PATH variable.</summary>
internal static class SearchPath
{
    internal static IEnumerable<string> Directories =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Select(directory => HostPlatform.IsWindows ? directory.Trim('"') : directory);

    /// <summary>First program of that name on PATH; <see langword="null"/> when there is none.</summary>
    internal static string? Find(string fileName) =>
        Directories.SelectMany(directory => GetCandidates(Path.Combine(directory, fileName))).FirstOrDefault(IsExecutable);

    /// <summary>The files that the path of a command may stand for: on Windows, those with the extensions of PATHEXT.</summary>
    internal static IEnumerable<string> GetCandidates(string path) =>
        HostPlatform.IsWindows ? WindowsExecutable.GetFileNames(path, Environment.GetEnvironmentVariable("PATHEXT")) : [path];

    /// <summary>Whether a file exists. An uninstalled program may have left its symbolic link, which does not count.</summary>
    /// <remarks>Reading the mode follows the link. <c>File.ResolveLinkTarget</c> would misread <c>..</c> behind another link.</remarks>
    internal static bool Exists(string path)
    {
        try
        {
            var exists = File.Exists(path);
            if (exists && HostPlatform.IsPosix)
            {
                _ = File.GetUnixFileMode(path);
            }

            return exists;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e is not (FileNotFoundException or DirectoryNotFoundException);
        }
    }

    /// <summary>Whether anybody may execute the file; the system decides about the rest at launch.</summary>
    internal static bool IsExecutable(string path) => Exists(path)
        && (!HostPlatform.IsPosix
            || (File.GetUnixFileMode(path) & (UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute)) != 0);
}

/// <summary>Checks the directory and the output files of a launch, so that each failure names its own path.</summary>
internal static class LaunchPaths
{
    internal static void Check(ProcessLaunch launch)
    {
        if (!Directory.Exists(launch.WorkingDirectory))
        {
            throw ProgramFile.CreateLaunchException(
                launch, $"its working directory '{launch.WorkingDirectory}' does not exist. Create it before the launch.");
        }

        CheckOutput(launch, launch.StandardOutputPath, "standard output");
        if (launch.StandardErrorPath != launch.StandardOutputPath)
        {
            CheckOutput(launch, launch.StandardErrorPath, "standard error");
        }
    }

    private static void CheckOutput(ProcessLaunch launch, string path, string stream)
    {
        try
        {
            File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete).Dispose();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new ProcessLaunchException(
                $"Cannot start '{launch.Name}': the file for its {stream}, '{path}', cannot be written ({exception.Message}). "
                + "Create its directory and check its permissions.",
                exception);
        }
    }
}
