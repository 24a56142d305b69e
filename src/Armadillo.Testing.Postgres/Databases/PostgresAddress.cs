using System.Globalization;
using Npgsql;

namespace Armadillo.Testing.Postgres.Databases;

/// <summary>The host of a server, and the options with which all clients connect to it.</summary>
internal sealed class PostgresAddress
{
    private const int MaxPoolSize = 20;

    private readonly NpgsqlConnectionStringBuilder? _options;

    private PostgresAddress(NpgsqlConnectionStringBuilder? options) => _options = options;

    /// <summary>That of the servers that this library starts. Encryption and Kerberos only cost time on loopback.</summary>
    public static PostgresAddress Loopback { get; } = new(options: null);

    public string Host => _options?.Host ?? "127.0.0.1";

    private string SslModeOfLibpq => (_options?.SslMode ?? SslMode.Disable) switch
    {
        SslMode.Disable => "disable",
        SslMode.Allow => "allow",
        SslMode.Prefer => "prefer",
        SslMode.Require => "require",
        SslMode.VerifyCA => "verify-ca",
        _ => "verify-full",
    };

    /// <summary>Returns the host and the options of a connection string.</summary>
    public static PostgresAddress From(NpgsqlConnectionStringBuilder builder) => new(new(builder.ConnectionString));

    /// <summary>Returns the address of a proxy on this machine that does the encryption and the login. Other options stay.</summary>
    public PostgresAddress ThroughProxy()
    {
        var options = new NpgsqlConnectionStringBuilder(_options?.ConnectionString) { Host = Loopback.Host, SslMode = SslMode.Disable };
        foreach (var key in options.Keys.Intersect(["Channel Binding", "Require Auth", "SSL Negotiation"]).ToList())
        {
            options.Remove(key);
        }

        return new PostgresAddress(options);
    }

    public NpgsqlConnectionStringBuilder CreateBuilder(int port, string database, string user, string password)
    {
        var builder = new NpgsqlConnectionStringBuilder(_options?.ConnectionString)
        {
            Host = Host,
            Port = port,
            Database = database,
            Username = user,
            Password = password,
            SslMode = _options?.SslMode ?? SslMode.Disable,
            MaxPoolSize = MaxPoolSize,
        };
        if (NpgsqlVersions.HasGssEncryption)
        {
            builder["GSS Encryption Mode"] = "Disable";
        }

        return builder;
    }

    public string ComposeUrl(int port, string database, string user, string password)
    {
        var host = Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]" : Host;
        var query = _options?.SslMode is null or SslMode.Prefer ? "" : $"?sslmode={SslModeOfLibpq}";
        var credentials = $"{Uri.EscapeDataString(user)}:{Uri.EscapeDataString(password)}";
        return string.Create(
            CultureInfo.InvariantCulture, $"postgresql://{credentials}@{host}:{port}/{Uri.EscapeDataString(database)}{query}");
    }

    /// <summary>Returns the part of a connection string for <c>psql</c> that names the host.</summary>
    public string ComposeLibpqOptions() => $"host={SqlText.QuoteForLibpq(Host)} sslmode={SslModeOfLibpq} gssencmode=disable"
        + (_options?.RootCertificate is { } certificate ? $" sslrootcert={SqlText.QuoteForLibpq(certificate)}" : "");
}
