using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Containers.Engines;

namespace Armadillo.Testing.Containers.Tests.Engines;

public sealed class EngineLocatorTests : IDisposable
{
    private readonly string _home = Directory.CreateTempSubdirectory("home-").FullName;
    private readonly Dictionary<string, string> _variables = [];

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Fact]
    public void The_option_overrides_DOCKER_HOST_which_overrides_the_context()
    {
        WriteContext("desktop", "unix:///from/context.sock");
        Assert.Equal("unix:///from/context.sock (context desktop)", Find(null));

        _variables["DOCKER_HOST"] = "tcp://192.0.2.1:2375";
        Assert.Equal("tcp://192.0.2.1:2375 (variable DOCKER_HOST)", Find(null));
        Assert.Equal("unix:///given.sock (option Containers:Engine)", Find("unix:///given.sock"));
    }

    [Fact]
    public void The_encoding_of_the_configuration_is_refused_only_where_it_hides_the_context()
    {
        const string Configuration = """{ "currentContext": "desktop", "note": "Zürich" }""";
        var file = Path.Combine(_home, ".docker", "config.json");
        WriteContext("desktop", "unix:///from/context.sock");

        File.WriteAllBytes(file, Encoding.Latin1.GetBytes(Configuration));
        Assert.Equal("unix:///from/context.sock (context desktop)", Find(null));

        File.WriteAllBytes(file, Encoding.Unicode.GetBytes(Configuration));
        var refusal = Assert.Throws<ProcessLaunchException>(() => Find(null));
        Assert.StartsWith($"The file {file} is not valid JSON", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void TLS_uses_the_certificates_of_the_docker_command()
    {
        (_variables["DOCKER_HOST"], _variables["DOCKER_TLS_VERIFY"]) = ("tcp://192.0.2.1:2376", "1");
        Assert.Equal(Path.Combine(_home, ".docker"), Locate().CertificateDirectory);

        _variables["DOCKER_CERT_PATH"] = "/certificates";
        Assert.Equal("/certificates", Locate().CertificateDirectory);

        EngineAddress Locate() => EngineLocator.Find(null, _variables.GetValueOrDefault, _home);
    }

    [Theory]
    [InlineData("localhost:2375", "tcp://localhost:2375")]
    [InlineData("192.0.2.1", "tcp://192.0.2.1:2375")]
    [InlineData(":2375", "tcp://localhost:2375")]
    [InlineData("tcp://", "tcp://localhost:2375")]
    [InlineData("unix://", "unix:///var/run/docker.sock")]
    [InlineData("/run/engine.sock", "unix:///run/engine.sock")]
    public void Short_addresses_are_those_of_the_docker_command(string address, string expected)
    {
        _variables["DOCKER_HOST"] = address;

        Assert.Equal($"{expected} (variable DOCKER_HOST)", Find(null));
    }

    [Fact]
    public void DOCKER_TLS_uses_certificates_without_checking_that_of_the_engine()
    {
        (_variables["DOCKER_HOST"], _variables["DOCKER_TLS"]) = ("tcp://192.0.2.1", "1");

        var address = EngineLocator.Find(null, _variables.GetValueOrDefault, _home);

        Assert.Equal(("tcp://192.0.2.1:2376", Path.Combine(_home, ".docker"), false), (address.Endpoint.OriginalString, address.CertificateDirectory, address.RequiresValidCertificate));
    }

    [Fact]
    public void DOCKER_CONTEXT_selects_the_context()
    {
        WriteContext("other", "unix:///other.sock");
        WriteContext("current", "unix:///current.sock");

        _variables["DOCKER_CONTEXT"] = "other";

        Assert.Equal("unix:///other.sock (context other)", Find(null));
    }

    [Fact]
    public void The_socket_of_Podman_is_found_in_the_runtime_directory()
    {
        var socket = Path.Combine(_home, "podman", "podman.sock");
        Directory.CreateDirectory(Path.GetDirectoryName(socket)!);
        File.WriteAllText(socket, "");
        _variables["XDG_RUNTIME_DIR"] = _home;

        // If this machine has Docker's default socket, that comes first.
        Assert.Equal(File.Exists("/var/run/docker.sock") ? "unix:///var/run/docker.sock (detected)" : $"unix://{socket} (detected)", Find(null));
    }

    [Fact]
    public void A_missing_context_is_reported()
    {
        _variables["DOCKER_CONTEXT"] = "gone";

        Assert.Contains("The docker context 'gone' has no address", Assert.Throws<ProcessLaunchException>(() => Find(null)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_invalid_address_is_reported_with_its_source()
    {
        _variables["DOCKER_HOST"] = "ftp://localhost";

        Assert.StartsWith("The variable DOCKER_HOST is 'ftp://localhost', which is not the address of an engine.", Assert.Throws<ProcessLaunchException>(() => Find(null)).Message, StringComparison.Ordinal);
    }

    private string Find(string? configured) => EngineLocator.Find(configured, _variables.GetValueOrDefault, _home).ToString();

    /// <summary>Creates and selects a context, as <c>docker context create</c> and <c>docker context use</c> do.</summary>
    private void WriteContext(string name, string host)
    {
        var directory = Path.Combine(_home, ".docker", "contexts", "meta", Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name))));
        Directory.CreateDirectory(directory);
        File.WriteAllText(Path.Combine(directory, "meta.json"), $$"""{ "Name": "{{name}}", "Endpoints": { "docker": { "Host": "{{host}}" } } }""");
        File.WriteAllText(Path.Combine(_home, ".docker", "config.json"), $$"""{ "currentContext": "{{name}}" }""");
    }
}
