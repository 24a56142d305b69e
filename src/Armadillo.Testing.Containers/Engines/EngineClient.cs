using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Docker.DotNet;
using Docker.DotNet.NativeHttp;
using Docker.DotNet.X509;
using VersionResponse = Docker.DotNet.Models.VersionResponse;

namespace Armadillo.Testing.Containers.Engines;

/// <summary>Creates the client for an engine.</summary>
[SuppressMessage("Security", "CA5359", Justification = "Only for docker contexts with SkipTLSVerify.")]
internal static class EngineClient
{
    /// <summary>That of Docker 26.1. A later one may remove what this library uses.</summary>
    private static readonly Version _newestTestedApi = new(1, 45);

    /// <summary>Returns the version in the engine's range that is nearest to the newest tested one; null if it names none.</summary>
    internal static Version? ChooseApiVersion(VersionResponse engine)
    {
        if (!Version.TryParse(engine.APIVersion, out var newest) || newest <= _newestTestedApi)
        {
            return newest;
        }

        return Version.TryParse(engine.MinAPIVersion, out var oldest) && oldest > _newestTestedApi ? oldest : _newestTestedApi;
    }

    /// <param name="address">Where the engine listens.</param>
    /// <param name="version">The version that the paths of requests name. Default: none, which only some engines accept.</param>
    /// <exception cref="ProcessLaunchException">The engine uses TLS, and the certificates cannot be read.</exception>
    internal static DockerClient Create(EngineAddress address, Version? version = null)
    {
        var builder = new DockerClientBuilder().WithEndpoint(address.Endpoint).WithTimeout(Timeout.InfiniteTimeSpan);
        builder = version is null ? builder : builder.WithApiVersion(version);

        // The client's older transport misreads a response whose parts arrive one by one, as from a busy engine, and then waits forever.
        if (EnginePipe.TryParse(address.Endpoint.OriginalString) is { } pipe)
        {
            return builder.WithEndpoint(new Uri("http://localhost"))
                .WithTransportOptions(new NativeHttpTransportOptions { ConfigureHandler = pipe.Configure }).Build();
        }

        if (address.CertificateDirectory is not { } directory)
        {
            return address.Endpoint.Scheme == "unix" ? builder.WithTransportOptions(new NativeHttpTransportOptions()).Build() : builder.Build();
        }

        try
        {
            var credentials = DockerTlsCertificates.LoadFromDirectory(directory, loadCertificateAuthority: address.RequiresValidCertificate).CreateCredentials();
            if (!address.RequiresValidCertificate && credentials is CertificateCredentials certificateCredentials)
            {
                certificateCredentials.ServerCertificateValidationCallback = static (_, _, _, _) => true;
            }

            return builder.WithAuthProvider(credentials).Build();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new ProcessLaunchException(
                $"The container engine at {address} speaks TLS, and its certificates cannot be read: {e.Message} Put ca.pem, cert.pem and key.pem into '{directory}', or set DOCKER_CERT_PATH.", e);
        }
    }
}
