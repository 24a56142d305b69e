using System.ComponentModel;
using System.Diagnostics;
using System.Text.RegularExpressions;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Kits;

/// <summary>The server of a kit: how a user gets it, and whether the installed one can take the place of an image.</summary>
/// <param name="name">For example <c>PostgreSQL</c>.</param>
/// <param name="section">The section of the kit's settings.</param>
/// <param name="defaultImage">The image that runs where the server is not installed, for example <c>postgres:18</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class ServerProduct(string name, string section, string defaultImage)
{
    private static readonly TimeSpan _versionTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Its package in Debian and Ubuntu. Default: none.</summary>
    public string? AptPackage { get; init; }

    /// <summary>Its package in Fedora. Default: none.</summary>
    public string? DnfPackage { get; init; }

    /// <summary>Its formula in Homebrew. Default: none.</summary>
    public string? HomebrewFormula { get; init; }

    /// <summary>Whether it has a build for Windows. Default: true.</summary>
    public bool RunsOnWindows { get; init; } = true;

    /// <summary>The setting that names an installation in another place, if there is one. Default: <c>Executable</c>.</summary>
    public string? PathSetting { get; init; } = "Executable";

    /// <summary>Whether the kit has the setting <c>ExistingServer</c>. Default: true.</summary>
    public bool HasExistingServer { get; init; } = true;

    /// <summary>Further ways to get a server, as sentences. Default: none.</summary>
    public string? Alternatives { get; init; }

    /// <summary>How many numbers of a version name a release series, as 2 do in <c>7.4</c>. Default: 2.</summary>
    public int SeriesLength { get; init; } = 2;

    /// <summary>The oldest version that the kit can run. Default: any.</summary>
    public Version? OldestVersion { get; init; }

    /// <summary>The image that runs where the server is not installed.</summary>
    public string DefaultImage => defaultImage;

    /// <summary>The ways to get the server that exist on this operating system, as sentences.</summary>
    public string Advice => GetAdvice(PackageManagers.Find(), HostPlatform.IsWindows);

    private string EngineOrInstallation =>
        GetInstallation(PackageManagers.Find(), HostPlatform.IsWindows, "Start Docker or Podman, or install");

    private string OtherWays =>
        (HasExistingServer ? $" To use a server that is already running, set {section}:ExistingServer." : "")
        + $" {Alternatives}".TrimEnd();

    /// <summary>Returns the release series that the tag of an image begins with; <see langword="null"/> when it names none.</summary>
    /// <param name="image">For example <c>redis:7.4.1-alpine</c>, for which the result is <c>7.4</c>.</param>
    public string? GetSeries(string image)
    {
        ArgumentNullException.ThrowIfNull(image);
        return TagVersion().Match(image.Split('@')[0]) is { Success: true } match
            ? string.Join('.', match.Value.Split('.').Take(SeriesLength))
            : null;
    }

    /// <summary>Decides between the installed server and the image of the setting <c>FallbackImage</c>.</summary>
    /// <param name="image">The image.</param>
    /// <param name="executable">The path of the installed server; <see langword="null"/> when there is none.</param>
    /// <param name="readVersion">
    /// Returns the version of that executable, or <see langword="null"/> when it is unknown. Default: the first one that its option
    /// <c>--version</c> prints.
    /// </param>
    /// <param name="series">The series that fits. Default: that of the image's tag.</param>
    public ServerChoice Choose(string image, string? executable, Func<string, string?>? readVersion = null, string? series = null)
    {
        series ??= GetSeries(image);
        if (executable is null)
        {
            return ChooseImage($"{name} is not installed");
        }

        var version = (readVersion ?? AskForVersion)(executable);
        if (version is null && series is not null)
        {
            return ChooseImage($"the version of {executable} is unknown");
        }

        var isOtherSeries = series is not null && !$"{version}.".StartsWith($"{series}.", StringComparison.Ordinal);
        return isOtherSeries || IsTooOld(version)
            ? ChooseImage($"the installed {name} has version {version}")
            : new ServerChoice(executable, image, $"the installed {name} {version}".TrimEnd(), advice: null);

        ServerChoice ChooseImage(string reason) => RequireImage(image, reason, EngineOrInstallation);
    }

    /// <summary>Decides between the installed server, of any series, and the default image, for a spec that names no server.</summary>
    /// <param name="executable">The path of the installed server; <see langword="null"/> when there is none.</param>
    /// <returns><see langword="null"/> when the installed server runs.</returns>
    public ServerChoice? ChooseDefaultImage(string? executable)
    {
        if (executable is null)
        {
            return RequireDefaultImage(defaultImage, $"{name} is not installed");
        }

        return FindUnsupportedVersion(executable) is { } version
            ? RequireDefaultImage(defaultImage, $"the installed {name} has version {version}")
            : null;
    }

    /// <summary>Chooses an image that no setting names, for a reason that only the kit knows.</summary>
    /// <param name="image">The image.</param>
    /// <param name="reason">Why no installed server fits, as the words after "because".</param>
    public ServerChoice RequireDefaultImage(string image, string reason) => new(
        installed: null,
        image,
        $"the image {image} ({reason})",
        $"The image {image} is needed, because {reason}. {EngineOrInstallation}{OtherWays}");

    /// <summary>Chooses the image of the setting <c>FallbackImage</c> for a reason that only the kit knows.</summary>
    /// <param name="image">The image.</param>
    /// <param name="reason">Why the installed server does not fit, as the words after "because".</param>
    /// <param name="remedy">What to do when the image cannot run, as sentences.</param>
    public ServerChoice RequireImage(string image, string reason, string remedy) => new(
        installed: null,
        image,
        $"the image {image} ({reason})",
        $"The image {image} of {section}:FallbackImage is needed, because {reason}. {remedy}");

    internal string GetAdvice(PackageManager manager, bool isWindows) =>
        $"{GetInstallation(manager, isWindows, "Install")} To run it in Docker or Podman instead, set {section}:FallbackImage to an image "
        + $"such as {defaultImage}.{OtherWays}";

    private static string? AskForVersion(string executable)
    {
        using var limit = Deadline.After(_versionTimeout, TimeProvider.System).CreateTokenSource(CancellationToken.None);
        try
        {
            var result = Task.Run(() => ProgramRun.RunAsync(new ProcessStartInfo(executable, ["--version"]), limit.Token))
                .GetAwaiter().GetResult();

            // Some servers print their path, which may contain any number.
            var text = result.Output.Replace(executable, "", StringComparison.Ordinal);
            return result.ExitCode == 0 && PrintedVersion().Match(text) is { Success: true } match ? match.Value : null;
        }
        catch (Exception e) when (e is Win32Exception or IOException or OperationCanceledException)
        {
            return null;
        }
    }

    [GeneratedRegex(@"(?<=:v?)[0-9]+(\.[0-9]+)*(?=[^/:]*$)", RegexOptions.ExplicitCapture)]
    private static partial Regex TagVersion();

    [GeneratedRegex(@"(?<=^|[\s=]v?)[0-9]+\.[0-9]+(\.[0-9]+)?", RegexOptions.ExplicitCapture)]
    private static partial Regex PrintedVersion();

    /// <param name="manager">That of this machine.</param>
    /// <param name="isWindows">Whether this is Windows.</param>
    /// <param name="verb">The words before the name of the server.</param>
    private string GetInstallation(PackageManager manager, bool isWindows, string verb)
    {
        var command = manager switch
        {
            PackageManager.Apt when AptPackage is not null => $"apt-get install {AptPackage}",
            PackageManager.Dnf when DnfPackage is not null => $"dnf install {DnfPackage}",
            PackageManager.Homebrew when HomebrewFormula is not null => $"brew install {HomebrewFormula}",
            _ => null,
        };
        if (isWindows && !RunsOnWindows)
        {
            return $"{name} has no build for Windows.";
        }

        var place = PathSetting is null ? "" : $" For an installation that is not on PATH, set {section}:{PathSetting}.";
        return command is null ? $"{verb} {name} from its makers.{place}" : $"{verb} {name}: {command}.{place}";
    }

    private bool IsTooOld(string? version) =>
        Version.TryParse(version?.Contains('.', StringComparison.Ordinal) is true ? version : $"{version}.0", out var number)
        && number < OldestVersion;

    /// <returns>Null when the executable is new enough, or does not tell its version.</returns>
    private string? FindUnsupportedVersion(string executable)
    {
        if (OldestVersion is null)
        {
            return null;
        }

        var accepted = new AcceptedExecutable(executable, OldestVersion);
        if (accepted.IsKnown || AskForVersion(executable) is not { } version)
        {
            return null;
        }

        if (IsTooOld(version))
        {
            return version;
        }

        accepted.Remember();
        return null;
    }
}
