using System.Runtime.InteropServices;
using Armadillo.Testing.Commands;

namespace Armadillo.Testing.Windows.Tests;

/// <summary>A new Wine prefix, in which assemblies run on .NET for Windows.</summary>
public sealed class Wine : IAsyncLifetime
{
    private const string Loader = Prerequisites.WineLoader;
    private const string Server = "/usr/lib/wine/wineserver64";

    private readonly string _directory = Directory.CreateTempSubdirectory("armadillo-wine-").FullName;

    private static bool IsInstalled => Prerequisites.DescribeMissing(["wine"]) is null;

    /// <summary>Where failed tests leave their bundles.</summary>
    internal string FailureDirectory => Path.Combine(_directory, "failures");

    private static string DotnetRoot => Path.GetDirectoryName(Checkout.GetTestAssembly("Armadillo.Testing.Windows.Dotnet"))!;

    private string Prefix => Path.Combine(_directory, "prefix");

    public async Task InitializeAsync()
    {
        if (!IsInstalled)
        {
            return;
        }

        // The server ends by itself a minute after the last process, in case this one is killed.
        Directory.CreateDirectory(Prefix);
        await CheckAsync([Server, "-p60"]);

        // For each list of TCP listeners, a service of Wine searches all file descriptors for the owner of each socket of the machine. That
        // takes many seconds beside other tests, so the services get an empty network where possible. Sockets come from the server.
        string[] ownNetwork = ["unshare", "--net"];
        var prefix = (await RunAsync([.. ownNetwork, "true"])).ExitCode == 0 ? ownNetwork : [];

        // Keeps Wine from asking for Mono and Gecko. Later on, .NET needs mscoree.
        await CheckAsync([.. prefix, Loader, "wineboot", "--init"], ("WINEDLLOVERRIDES", "mscoree,mshtml,winemenubuilder.exe="));
        await CheckAsync([Loader, "winecfg", "-v", "win10"]);
    }

    public async Task DisposeAsync()
    {
        if (IsInstalled)
        {
            await RunAsync([Server, "--kill"]);
            await RunAsync([Server, "--wait"]);
        }

        Directory.Delete(_directory, recursive: true);
    }

    internal static string ToWindowsPath(string path) => "Z:" + path.Replace('/', '\\');

    internal Task<CommandResult> RunDotnetAsync(string assembly, string[] arguments, params (string Name, string? Value)[] variables) =>
        RunAsync([Loader, Path.Combine(DotnetRoot, "dotnet.exe"), ToWindowsPath(assembly), .. arguments], variables);

    private async Task CheckAsync(string[] command, params (string Name, string? Value)[] variables)
    {
        var (exitCode, output) = await RunAsync(command, variables);
        Assert.True(exitCode == 0, $"{string.Join(' ', command)} ended with exit code {exitCode}:\n{output}");
    }

    private async Task<CommandResult> RunAsync(string[] command, params (string Name, string? Value)[] variables)
    {
        var environment = new Dictionary<string, string?>
        {
            ["WINEPREFIX"] = Prefix,
            ["WINEARCH"] = "win64",
            ["WINEDEBUG"] = "-all",
            ["WINEDLLOVERRIDES"] = "winedbg.exe=d",
            ["LC_ALL"] = "C.UTF-8",
            ["DISPLAY"] = null,
            ["WAYLAND_DISPLAY"] = null,
            ["XDG_RUNTIME_DIR"] = null,

            // Debian's Wine creates the directory of its socket there, and leaves it behind.
            ["TMPDIR"] = _directory,
            ["DOTNET_ROOT"] = ToWindowsPath(DotnetRoot),
            ["DOTNET_ROOT_X64"] = null,

            // Otherwise the runtime dies under Wine 8 when it frees dynamic methods.
            ["DOTNET_EnableWriteXorExecute"] = "0",

            // Leases of ports are not shared between Wine and Linux, where other tests run at the same time.
            ["ARMADILLO_PORTS"] = "16000-17999",

            // The scenarios are no part of the report of a CI system.
            ["GITHUB_ACTIONS"] = null,
            ["GITLAB_CI"] = null,
            ["ARMADILLO_ARANGOD"] = null,
            ["ARMADILLO_TIMEOUT_MULTIPLIER"] = "3",
            ["ARMADILLO_TESTS__BUNDLE_DIRECTORY"] = ToWindowsPath(FailureDirectory),
        };
        foreach (var (name, value) in variables)
        {
            environment[name] = value;
        }

        // Into a file, because Wine's services keep the streams of the process that starts them, so a pipe would never end.
        var log = Path.Combine(_directory, $"{Guid.NewGuid():N}.log");
        var result = await new Shell(_directory) { Variables = environment }
            .RunAsync("sh", ["-c", "exec timeout --kill-after=5 900 \"$@\" </dev/null >\"$0\" 2>&1", log, .. command]);
        return result with { Output = (await File.ReadAllTextAsync(log)).ReplaceLineEndings("\n") };
    }
}
