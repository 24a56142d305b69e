using Armadillo.Testing.Native;

namespace Armadillo.Testing;

/// <summary>Which engine runs containers, and how it gets images.</summary>
/// <remarks>
/// Rootless Podman 4.3 is tested with containers on the host's network that use <c>{data}</c> and host directories. Rootless Docker 20.10
/// is tested only for files; its host network is not the machine's, so containers use a shared namespace by default. For SELinux, the
/// topology's directory gets the <c>z</c> label; directories in a spec or Compose file need <c>:z</c> or <c>:Z</c> as usual.
/// </remarks>
public sealed class ContainerOptions
{
    /// <summary>
    /// The address of the engine, for example <c>unix:///run/user/1000/podman/podman.sock</c>. Default: the environment variable
    /// <c>DOCKER_HOST</c>, then the current context of the docker command, then the usual sockets of Docker and Podman.
    /// </summary>
    /// <remarks>
    /// <para>
    /// <c>DOCKER_TLS_VERIFY</c>, <c>DOCKER_TLS</c> and <c>DOCKER_CERT_PATH</c> apply to <c>DOCKER_HOST</c>. The usual sockets are those of
    /// Docker, Docker Desktop, Colima, OrbStack, Rancher Desktop and Podman. The ports that a remote engine publishes are forwarded from
    /// 127.0.0.1.
    /// </para>
    /// <para>
    /// With <c>DOCKER_HOST=ssh://user@host</c>, ssh must be able to log in without a prompt. The <c>docker</c> command on that host locates
    /// the engine, unless the address names a socket, as in <c>ssh://user@host/run/podman/podman.sock</c>. On Windows, the address is a
    /// named pipe, such as Docker Desktop's <c>npipe:////./pipe/dockerDesktopLinuxEngine</c>.
    /// </para>
    /// </remarks>
    public string? Engine { get; set; }

    /// <summary>When images are pulled. Default: when the engine does not have them.</summary>
    public ImagePullPolicy Pull { get; set; } = ImagePullPolicy.Missing;

    /// <summary>The time limit for pulling one image. Not multiplied, and not part of a start timeout. Default: 10 minutes.</summary>
    public TimeSpan PullTimeout { get; set; } = TimeSpan.FromMinutes(10);

    /// <summary>Whether containers get paths of their own. The tests of this library set it to do on Linux what Windows needs.</summary>
    internal bool HasSeparatePaths { get; set; } = !HostPlatform.IsPosix;

    /// <summary>Whether an engine at a TCP address counts as a virtual machine here. The tests of this library set it.</summary>
    internal bool IsEngineNearby { get; set; }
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
