using System.Globalization;
using System.Net;
using Armadillo.Testing.Containers.Engines;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Docker.DotNet;
using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Images;

/// <summary>Makes images available to the engine.</summary>
internal sealed class ImageStore(EngineConnection connection, ContainerOptions options, TimeProvider time)
{
    private static readonly SemaphoreSlim _buildLock = new(1, 1);

    /// <summary>Builds, loads or pulls the image. Never falls back to a different one.</summary>
    /// <exception cref="ProcessLaunchException">The image is not available.</exception>
    internal async Task EnsureAvailableAsync(ContainerSpec container, Action<string> report)
    {
        var image = container.Image;
        var settings = container.Settings as EngineSettings;

        // What the options say is for all images of the test run, so it wins.
        var pull = options.Pull == ImagePullPolicy.Missing ? settings?.Pull ?? options.Pull : options.Pull;
        if (container.Build is { } build)
        {
            await BuildAsync(image, build, settings?.Platform, report).ConfigureAwait(false);
            return;
        }

        try
        {
            if ((pull != ImagePullPolicy.Always || container.ImageFile is not null) && await GetImageIdAsync(image).ConfigureAwait(false) is not null)
            {
                return;
            }
        }
        catch (Exception e) when (EngineError.IsEngineError(e))
        {
            throw new ProcessLaunchException($"The engine at {connection.Address} does not {(e is DockerApiException ? $"accept the image name '{image}'" : "answer")}: {EngineError.Describe(e)}.", e);
        }

        if (container.ImageFile is { } file)
        {
            await LoadAsync(image, file, report).ConfigureAwait(false);
        }
        else if (pull == ImagePullPolicy.Never)
        {
            throw new ProcessLaunchException(
                $"The engine at {connection.Address} has no image '{image}', and {(options.Pull == pull ? "the option Containers:Pull is Never" : "its pull_policy is never")}. Build or load it there first.");
        }
        else
        {
            await PullAsync(image, settings?.Platform, report).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the id of an image; <see langword="null"/> when the engine does not have it.</summary>
    internal async Task<string?> GetImageIdAsync(string image)
    {
        try
        {
            return (await connection.Client.Images.InspectImageAsync(image).ConfigureAwait(false)).ID;
        }
        catch (DockerApiException e) when (e.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    private Task PullAsync(string image, string? platform, Action<string> report)
    {
        var reference = ImageReference.Parse(image);
        var loginCommand = $"docker login{(reference.Registry.StartsWith("https:", StringComparison.Ordinal) ? "" : " " + reference.Registry)}";
        return TransferAsync(
            image,
            "pull",
            line =>
            {
                // Test runners hide the progress of a start, and a first run would seem to hang for minutes.
                ConsoleLine.Write(line);
                report(line);
            },
            async (progress, cancellationToken) =>
            {
                var credentials = await RegistryCredentials.FindAsync(reference.Registry, report, cancellationToken).ConfigureAwait(false);
                var parameters = new ImagesCreateParameters { FromImage = reference.Name, Tag = reference.Tag, Platform = platform! };
                await connection.Client.Images.CreateImageAsync(parameters, credentials, progress, cancellationToken).ConfigureAwait(false);
            },
            (reason, _) => $"The engine at {connection.Address} cannot pull the image '{image}': {reason}. "
                + (AdviseOnPlatform(reason, image, connection.RunsWindowsContainers)
                    ?? $"Check its name, log in with '{loginCommand}', or build it there."));
    }

    /// <summary>Returns what to do if the image exists, but not for the engine's system or processor; otherwise null.</summary>
    internal static string? AdviseOnPlatform(string reason, string image, bool runsWindowsContainers)
    {
        string[] signs = ["no matching manifest", "no match for platform", "no image found in", "cannot be used on this platform"];
        if (!signs.Any(sign => reason.Contains(sign, StringComparison.OrdinalIgnoreCase)))
        {
            return null;
        }

        return runsWindowsContainers
            ? "The engine runs Windows containers. Switch it to Linux containers, or install the server."
            : $"The image has no build for the engine's processor. To emulate one, first run: docker pull --platform linux/amd64 {image}";
    }

    private async Task LoadAsync(string image, string file, Action<string> report)
    {
        if (!File.Exists(file))
        {
            throw new ProcessLaunchException($"The file '{Path.GetFullPath(file)}' for the image '{image}' does not exist. Write it with: docker save -o FILE {image}");
        }

        await TransferAsync(
            image,
            "load",
            report,
            async (progress, cancellationToken) =>
            {
                using var content = File.OpenRead(file);
                await connection.Client.Images.LoadImageAsync(new ImageLoadParameters { Quiet = true }, content, progress, cancellationToken).ConfigureAwait(false);
            },
            (reason, _) => $"The image '{image}' cannot be loaded from '{Path.GetFullPath(file)}': {reason}.").ConfigureAwait(false);
        if (await GetImageIdAsync(image).ConfigureAwait(false) is null)
        {
            throw new ProcessLaunchException($"The file '{Path.GetFullPath(file)}' has no image named '{image}'. Write it with: docker save -o FILE {image}");
        }
    }

    private async Task BuildAsync(string image, ImageBuild build, string? platform, Action<string> report)
    {
        if (build.DockerfileContent is null && !ImageBuild.IsRemote(build.Directory) && !File.Exists(Path.Combine(build.Directory, build.Dockerfile)))
        {
            throw new ProcessLaunchException($"The image '{image}' cannot be built: there is no file '{Path.GetFullPath(Path.Combine(build.Directory, build.Dockerfile))}'.");
        }

        // One at a time: the next finds in the engine's cache what they have in common, usually everything.
        await _buildLock.WaitAsync().ConfigureAwait(false);
        try
        {
            await BuildCoreAsync(image, build, platform, report).ConfigureAwait(false);
        }
        finally
        {
            _buildLock.Release();
        }
    }

    private async Task BuildCoreAsync(string image, ImageBuild build, string? platform, Action<string> report)
    {
        var isRemote = ImageBuild.IsRemote(build.Directory);
        await TransferAsync(
            image,
            "build",
            report,
            async (progress, cancellationToken) =>
            {
                if (await BuildKit.IsNeededAsync(connection, build, cancellationToken).ConfigureAwait(false))
                {
                    await BuildKit.BuildAsync(connection, image, build, platform, progress, cancellationToken).ConfigureAwait(false);
                    return;
                }

                using Stream context = isRemote ? new MemoryStream() : await BuildContext.PackAsync(build, cancellationToken).ConfigureAwait(false);
                var parameters = new ImageBuildParameters
                {
                    Tags = [image],
                    Dockerfile = isRemote ? build.Dockerfile : BuildContext.GetDockerfileName(build),
                    RemoteContext = isRemote ? build.Directory : null!,
                    Platform = platform!,
                    BuildArgs = build.Arguments.ToDictionary(),
                    Target = build.Target!,
                    Remove = true,
                    ForceRemove = true,
                };
                await connection.Client.Images.BuildImageFromDockerfileAsync(parameters, context, [], new Dictionary<string, string>(), progress, cancellationToken).ConfigureAwait(false);
            },
            (reason, output) => $"The image '{image}' cannot be built from '{(isRemote ? build.Directory : Path.GetFullPath(Path.Combine(build.Directory, build.Dockerfile)))}': {reason}.{string.Concat(output.Select(line => $"{Environment.NewLine}  {line}"))}")
            .ConfigureAwait(false);
    }

    /// <summary>Runs one long request with timeout and progress. The engine reports errors in the status of the response or at its end.</summary>
    private async Task TransferAsync(
        string image, string operation, Action<string> report, Func<TransferProgress, CancellationToken, Task> request, Func<string, IReadOnlyCollection<string>, string> createErrorMessage)
    {
        var startTimestamp = time.GetTimestamp();
        var progress = new TransferProgress(image, report, time);
        report($"image {image}: {operation}");
        Exception? cause = null;
        using var timeoutSource = new CancellationTokenSource(options.PullTimeout, Deadline.GetClock(time));
        try
        {
            await request(progress, timeoutSource.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e)
        {
            cause = new TimeoutException(string.Create(CultureInfo.InvariantCulture, $"not complete after {options.PullTimeout.TotalSeconds:0} s, the option Containers:PullTimeout"), e);
        }
        catch (Exception e) when (EngineError.IsEngineError(e) || e is UnauthorizedAccessException or InvalidDataException)
        {
            cause = e;
        }

        if ((cause is null ? progress.Error : EngineError.Describe(cause)) is { } reason)
        {
            throw new ProcessLaunchException(createErrorMessage(reason.Trim().TrimEnd('.'), progress.Output), cause!);
        }

        report(string.Create(CultureInfo.InvariantCulture, $"image {image}: {operation} took {time.GetElapsedTime(startTimestamp).TotalSeconds:0.0} s"));
    }
}
