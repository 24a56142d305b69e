using System.Diagnostics;
using System.Text.RegularExpressions;
using Armadillo.Testing.Containers.Engines;
using Armadillo.Testing.Processes;
using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Images;

/// <summary>Builds with the docker command what needs BuildKit. The interface of the engine only offers its classic builder to programs.</summary>
internal static partial class BuildKit
{
    private const string Command = "docker";

    /// <summary>Whether the classic builder cannot build it, and the docker command has the part that can.</summary>
    internal static async Task<bool> IsNeededAsync(EngineConnection connection, ImageBuild build, CancellationToken cancellationToken)
    {
        // The builder of Podman knows these instructions.
        return !connection.IsPodman && SearchPath.Find(Command) is not null
            && (build.BuildKitOptions.Count > 0 || NewInstruction().IsMatch(await ReadDockerfileAsync(build, cancellationToken).ConfigureAwait(false)))
            && await RunAsync(connection, ["buildx", "version"], build, static _ => { }, cancellationToken).ConfigureAwait(false) == 0;
    }

    /// <exception cref="IOException">The build failed; the progress has its output.</exception>
    internal static async Task BuildAsync(EngineConnection connection, string image, ImageBuild build, string? platform, IProgress<JSONMessage> progress, CancellationToken cancellationToken)
    {
        var isInline = build.DockerfileContent is not null;
        var isRemote = ImageBuild.IsRemote(build.Directory);
        string[] arguments =
        [
            "buildx", "build", "--load", "--progress", "plain", "--tag", image,
            "--file", isInline ? "-" : isRemote ? build.Dockerfile : Path.GetFullPath(build.Dockerfile, Path.GetFullPath(build.Directory)),
            .. build.Target is { } target ? ["--target", target] : Array.Empty<string>(),
            .. platform is null ? Array.Empty<string>() : ["--platform", platform],

            // Their values are in the environment, which other users cannot read.
            .. build.Arguments.Keys.SelectMany(name => new[] { "--build-arg", name }),
            .. build.BuildKitOptions,
            isRemote ? build.Directory : Path.GetFullPath(build.Directory),
        ];
        var exitCode = await RunAsync(connection, arguments, build, line => progress.Report(new JSONMessage { Stream = line }), cancellationToken).ConfigureAwait(false);
        if (exitCode != 0)
        {
            throw new IOException($"docker buildx build ended with exit code {exitCode}");
        }
    }

    private static async Task<string> ReadDockerfileAsync(ImageBuild build, CancellationToken cancellationToken) => build.DockerfileContent
        ?? (ImageBuild.IsRemote(build.Directory) ? "" : await File.ReadAllTextAsync(Path.GetFullPath(build.Dockerfile, Path.GetFullPath(build.Directory)), cancellationToken).ConfigureAwait(false));

    private static async Task<int> RunAsync(EngineConnection connection, IReadOnlyList<string> arguments, ImageBuild build, Action<string> onLine, CancellationToken cancellationToken)
    {
        var startInfo = new ProcessStartInfo(Command, arguments);
        foreach (var (name, value) in build.Arguments)
        {
            startInfo.Environment[name] = value;
        }

        connection.Address.AddTo(startInfo.Environment);
        var result = await ProgramRun.RunAsync(startInfo, cancellationToken, build.DockerfileContent ?? "", onLine).ConfigureAwait(false);
        return result.ExitCode;
    }

    /// <summary>What the classic builder does not know: options of instructions, texts of several lines, and other versions of the syntax.</summary>
    [GeneratedRegex("""^\s*(?:#\s*syntax\s*=|RUN\s+--\w|(?:COPY|ADD)\s+(?:--\S+\s+)*--(?:link|chmod|parents|exclude|checksum|keep-git-dir)\b|(?:RUN|COPY|ADD)\b[^#\n]*<<-?["']?[A-Za-z_])""", RegexOptions.Multiline | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex NewInstruction();
}
