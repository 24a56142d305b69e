using System.Runtime.InteropServices;

namespace Armadillo.Testing.ArangoDb.Programs;

/// <summary>Finds the emulator's program, which its package copies beside the test assembly.</summary>
internal static class EmulatorLocator
{
    private const string DirectoryName = "arangod-emulator";

    public static Arangod Find() => FindBelow(AppContext.BaseDirectory)
        ?? throw new ArangodNotFoundException(
            $"The arangod emulator was asked for, but {Path.Combine(AppContext.BaseDirectory, DirectoryName)} does not contain it. "
            + "Reference the package Armadillo.ArangodEmulator in the test project, or import emulator/InRepository.targets when you refer to the projects of the repository; both copy the program there.");

    internal static Arangod? FindBelow(string baseDirectory) =>
        FindNative(Path.Combine(baseDirectory, DirectoryName)) ?? FindPortable(Path.Combine(baseDirectory, DirectoryName));

    /// <summary>Finds the program compiled for this platform, if there is one: it starts a tenth of a second faster.</summary>
    private static Arangod? FindNative(string directory)
    {
        var platform = $"linux-{RuntimeInformation.OSArchitecture.ToString().ToLowerInvariant()}";
        var program = Path.Combine(directory, platform, "arangod-emulator");
        return OperatingSystem.IsLinux() && File.Exists(program) && (File.GetUnixFileMode(program) & UnixFileMode.UserExecute) != 0
            ? Arangod.CreateEmulator(program, "the arangod emulator (native)", [])
            : null;
    }

    private static Arangod? FindPortable(string directory)
    {
        var assembly = Path.Combine(directory, "arangod-emulator.dll");
        return File.Exists(assembly) ? Arangod.CreateEmulator(FindDotnet(), "the arangod emulator", [assembly]) : null;
    }

    /// <summary>The dotnet that runs this process: shared/Microsoft.NETCore.App/version lies three levels below its directory.</summary>
    private static string FindDotnet()
    {
        var name = OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet";
        var program = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..", name));
        if (!File.Exists(program) && OperatingSystem.IsWindows() && Environment.GetEnvironmentVariable("DOTNET_ROOT") is { } root)
        {
            program = Path.Combine(root, name);
        }

        return File.Exists(program) ? program : "dotnet";
    }
}
