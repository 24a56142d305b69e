using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Containers.Engines;

/// <summary>The address of an engine, and the setting that it comes from.</summary>
internal sealed record EngineAddress(Uri Endpoint, string Source)
{
    /// <summary>Directory with <c>ca.pem</c>, <c>cert.pem</c> and <c>key.pem</c> for an engine that uses TLS; <see langword="null"/> for others.</summary>
    internal string? CertificateDirectory { get; init; }

    /// <summary>Whether the engine's certificate must be issued by the authority in <c>ca.pem</c>.</summary>
    internal bool RequiresValidCertificate { get; init; } = true;

    /// <summary>Returns the address of its socket; <see langword="null"/> when it is reached by TLS, ssh or a Windows pipe.</summary>
    internal async Task<EndPoint?> ResolveAsync() => Endpoint.Scheme switch
    {
        "unix" => new UnixDomainSocketEndPoint(Endpoint.LocalPath),
        "tcp" or "http" when CertificateDirectory is null => await ConnectAsync().ConfigureAwait(false),
        _ => null,
    };

    /// <summary>Returns the address that accepts a connection; a host name may have several.</summary>
    private async Task<IPEndPoint> ConnectAsync()
    {
        using var client = new TcpClient();
        await client.ConnectAsync(Endpoint.Host, Endpoint.Port).ConfigureAwait(false);
        var address = (IPEndPoint)client.Client.RemoteEndPoint!;
        return address.Address.IsIPv4MappedToIPv6 ? new IPEndPoint(address.Address.MapToIPv4(), address.Port) : address;
    }

    /// <summary>Adds the variables by which the commands of Docker and Podman find it.</summary>
    internal void AddTo(IDictionary<string, string?> environment)
    {
        environment["DOCKER_HOST"] = environment["CONTAINER_HOST"] = Endpoint.OriginalString;
        if (CertificateDirectory is { } certificates)
        {
            environment["DOCKER_CERT_PATH"] = certificates;
            environment[RequiresValidCertificate ? "DOCKER_TLS_VERIFY" : "DOCKER_TLS"] = "1";
        }
    }

    public override string ToString() => $"{Endpoint.OriginalString} ({Source})";
}

/// <summary>Finds the engine as the docker command does, and then at the sockets of Podman and of the usual desktop products.</summary>
internal static class EngineLocator
{
    private const string DefaultSocketPath = "/var/run/docker.sock";

    /// <exception cref="ProcessLaunchException">No engine was found; the message lists where it was looked for.</exception>
    internal static EngineAddress Find(string? configuredAddress) => Find(configuredAddress, Environment.GetEnvironmentVariable, GetUserProfile());

    internal static EngineAddress Find(string? configuredAddress, Func<string, string?> getVariable, string home)
    {
        var configurationDirectory = getVariable("DOCKER_CONFIG") is { Length: > 0 } directory ? directory : Path.Combine(home, ".docker");
        if (configuredAddress is { Length: > 0 })
        {
            return AddCertificates(Parse(configuredAddress, "option Containers:Engine"));
        }

        if (getVariable("DOCKER_HOST") is { Length: > 0 } host)
        {
            return AddCertificates(Parse(host, "variable DOCKER_HOST"));
        }

        if (FindContext(configurationDirectory, getVariable("DOCKER_CONTEXT") is { Length: > 0 } name ? name : null) is { } context)
        {
            return context;
        }

        var candidates = GetSocketPaths(home, getVariable("XDG_RUNTIME_DIR")).ToList();
        return candidates.Find(File.Exists) is { } path
            ? new EngineAddress(
                HostPlatform.IsPosix ? new Uri("unix://" + path) : new EnginePipe(".", Path.GetFileName(path)).Address, "detected")
            : throw new ProcessLaunchException(
                "No container engine was found. Start Docker or Podman, or set DOCKER_HOST to its address. "
                + $"Looked at DOCKER_HOST, at the contexts in {configurationDirectory} and for {string.Join(", ", candidates)}.");

        EngineAddress AddCertificates(EngineAddress address)
        {
            var isVerified = getVariable("DOCKER_TLS_VERIFY") is { Length: > 0 };
            var usesTls = address.Endpoint.Scheme is "tcp" or "https" && (isVerified || getVariable("DOCKER_TLS") is { Length: > 0 });
            return AddPort(!usesTls ? address : address with
            {
                CertificateDirectory = getVariable("DOCKER_CERT_PATH") is { Length: > 0 } path ? path : configurationDirectory,
                RequiresValidCertificate = isVerified,
            });
        }
    }

    /// <summary>Parses an address, also in the short forms of the docker command: <c>host:port</c>, <c>tcp://</c>, <c>unix://</c> or the path of a socket.</summary>
    private static EngineAddress Parse(string text, string source)
    {
        if (EnginePipe.TryParse(text) is { } pipe)
        {
            return new EngineAddress(pipe.Address, source);
        }

        var address = text switch
        {
            "unix://" => "unix://" + DefaultSocketPath,
            "tcp://" => "tcp://localhost",
            ['/', ..] => "unix://" + text,
            _ when text.Contains("://", StringComparison.Ordinal) => text.Replace("tcp://:", "tcp://localhost:", StringComparison.Ordinal),
            [':', ..] => "tcp://localhost" + text,
            _ => "tcp://" + text,
        };
        return Uri.TryCreate(address, UriKind.Absolute, out var endpoint)
            && endpoint.Scheme is "unix" or "tcp" or "http" or "https" or "ssh"
            ? new EngineAddress(endpoint, source)
            : throw new ProcessLaunchException(
                $"The {source} is '{text}', which is not the address of an engine. "
                + "Use unix:///path, tcp://host:port, ssh://user@host or npipe:////./pipe/name.");
    }

    /// <summary>Adds the usual port to an address of TCP that has none.</summary>
    private static EngineAddress AddPort(EngineAddress address) => address.Endpoint is { Scheme: "tcp", Port: <= 0 }
        ? address with { Endpoint = new Uri(string.Create(CultureInfo.InvariantCulture, $"tcp://{address.Endpoint.Host}:{(address.CertificateDirectory is null ? 2375 : 2376)}")) }
        : address;

    /// <summary>Returns the current context of the docker command; null for the default context.</summary>
    private static EngineAddress? FindContext(string configurationDirectory, string? name)
    {
        var file = Path.Combine(configurationDirectory, "config.json");
        name ??= File.Exists(file) ? (string?)Read(file)["currentContext"] : null;
        if (name is null or "" or "default")
        {
            return null;
        }

        // The docker command names the directory of a context by a hash of its name.
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)));
        var contextFile = Path.Combine(configurationDirectory, "contexts", "meta", hash, "meta.json");
        var certificateDirectory = Path.Combine(configurationDirectory, "contexts", "tls", hash, "docker");
        return File.Exists(contextFile) && Read(contextFile)["Endpoints"]?["docker"] is { } endpoint && (string?)endpoint["Host"] is { Length: > 0 } host
            ? AddPort(Parse(host, $"context {name}") with { CertificateDirectory = Directory.Exists(certificateDirectory) ? certificateDirectory : null, RequiresValidCertificate = (bool?)endpoint["SkipTLSVerify"] != true })
            : throw new ProcessLaunchException($"The docker context '{name}' has no address in {contextFile}. Choose another one: docker context use default");
    }

    private static JsonNode Read(string file)
    {
        try
        {
            // The docker command also replaces invalid bytes in its files.
            return JsonNode.Parse(File.ReadAllText(file)) ?? new JsonObject();
        }
        catch (System.Text.Json.JsonException e)
        {
            throw new ProcessLaunchException($"The file {file} is not valid JSON: {e.Message}", e);
        }
    }

    private static IEnumerable<string> GetSocketPaths(string home, string? runtimeDirectory)
    {
        if (!HostPlatform.IsPosix)
        {
            return [@"\\.\pipe\docker_engine", @"\\.\pipe\podman-machine-default"];
        }

        return
        [
            DefaultSocketPath,
            .. runtimeDirectory is { Length: > 0 } ? [Path.Combine(runtimeDirectory, "docker.sock")] : Array.Empty<string>(),
            Path.Combine(home, ".docker/run/docker.sock"),
            Path.Combine(home, ".docker/desktop/docker.sock"),
            Path.Combine(home, ".colima/default/docker.sock"),
            Path.Combine(home, ".orbstack/run/docker.sock"),
            Path.Combine(home, ".rd/docker.sock"),
            .. runtimeDirectory is { Length: > 0 } ? [Path.Combine(runtimeDirectory, "podman/podman.sock")] : Array.Empty<string>(),
            "/run/podman/podman.sock",
        ];
    }

    private static string GetUserProfile() => Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
}
