using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Npgsql;

namespace Armadillo.Testing.Postgres.Confinement;

/// <summary>Opens streams to an existing server, with the TLS that its connection string asks for.</summary>
internal sealed class ServerConnector(NpgsqlConnectionStringBuilder server)
{
    public const int SslRequest = 80877103;

    public async Task<Stream> ConnectAsync(CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(server.Host!, server.Port, cancellationToken).ConfigureAwait(false);
            var stream = new NetworkStream(socket, ownsSocket: true);
            if (server.SslMode == SslMode.Disable)
            {
                return stream;
            }

            await WireMessage.FromCode(type: null, SslRequest).WriteAsync(stream, cancellationToken).ConfigureAwait(false);
            var response = new byte[1];
            await stream.ReadExactlyAsync(response, cancellationToken).ConfigureAwait(false);
            if (response[0] == 'S')
            {
                var encrypted = new SslStream(stream);
                await encrypted.AuthenticateAsClientAsync(CreateTlsOptions(), cancellationToken).ConfigureAwait(false);
                return encrypted;
            }

            if (server.SslMode is not (SslMode.Allow or SslMode.Prefer))
            {
                throw new IOException("The server does not support TLS.");
            }

            return stream;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private SslClientAuthenticationOptions CreateTlsOptions()
    {
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = server.Host,
            RemoteCertificateValidationCallback = (_, _, _, errors) => server.SslMode switch
            {
                SslMode.VerifyFull => errors == SslPolicyErrors.None,
                SslMode.VerifyCA => errors is SslPolicyErrors.None or SslPolicyErrors.RemoteCertificateNameMismatch,
                _ => true,
            },
        };
        if ((server.RootCertificate ?? FindDefaultFile("root.crt")) is { } roots)
        {
            options.CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = server.CheckCertificateRevocation ? X509RevocationMode.Online : X509RevocationMode.NoCheck,
            };
            options.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile(roots);
        }

        if ((server.SslCertificate ?? FindDefaultFile("postgresql.crt")) is { } certificate)
        {
            options.ClientCertificates = [LoadClientCertificate(certificate)];
        }

        return options;
    }

    private X509Certificate2 LoadClientCertificate(string path)
    {
        if (Path.GetExtension(path).Equals(".pfx", StringComparison.OrdinalIgnoreCase))
        {
            return X509CertificateLoader.LoadPkcs12FromFile(path, server.SslPassword);
        }

        var key = server.SslKey ?? FindDefaultFile("postgresql.key");
        using var pem = server.SslPassword is null
            ? X509Certificate2.CreateFromPemFile(path, key)
            : X509Certificate2.CreateFromEncryptedPemFile(path, server.SslPassword, key);

        // Windows cannot use a key that was read from PEM: https://github.com/dotnet/runtime/issues/23749
        return X509CertificateLoader.LoadPkcs12(pem.Export(X509ContentType.Pkcs12), password: null);
    }

    /// <summary>Looks where libpq and Npgsql do.</summary>
    private static string? FindDefaultFile(string name)
    {
        var path = OperatingSystem.IsWindows()
            ? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.ApplicationData), "postgresql", name)
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".postgresql", name);
        return File.Exists(path) ? path : null;
    }
}
