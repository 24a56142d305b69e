using Armadillo.Testing.Native;

namespace Armadillo.Testing;

/// <summary>Which engine runs containers, and how it gets images.</summary>
public sealed class ContainerOptions
{
    /// <summary>
    /// The address of the engine, for example <c>unix:///run/user/1000/podman/podman.sock</c>. Default: the environment variable
    /// <c>DOCKER_HOST</c>, then the current context of the docker command, then the usual sockets of Docker and Podman.
    /// </summary>
    public string? Engine { get; set; }

    /// <summary>When images are pulled. Default: when the engine does not have them.</summary>
    public ImagePullPolicy Pull { get; set; } = ImagePullPolicy.Missing;

    /// <summary>The time limit for pulling one image. Not multiplied, and not part of a start timeout. Default: 10 minutes.</summary>
    public TimeSpan PullTimeout { get; set; } = TimeSpan.FromMinutes(10);

    /// <summary>Whether containers get paths of their own. The tests of this library set it to do on Linux what Windows needs.</summary>
    internal bool HasSeparatePaths { get; set; } = !HostPlatform.IsPosix;
}

/// <summary>When images are pulled from their registry.</summary>
public enum ImagePullPolicy
{
    /// <summary>When the engine does not have them.</summary>
    Missing,

    /// <summary>Before each start of a topology, so that a tag that has moved is noticed.</summary>
    Always,

    /// <summary>Never; a missing image is an error.</summary>
    Never,
}
