using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Containers.Tests.Engines;

/// <summary>An engine that can only be reached over SSH, as with DOCKER_HOST=ssh://user@host.</summary>
[Collection(nameof(ChangedEnvironment))]
public sealed class SshTests : ContainerTest
{
    [Fact]
    [Needs("container-engine")]
    public Task A_server_runs_on_an_engine_reached_over_SSH() => RunAsync(namesSocket: false);

    [Fact]
    [Needs("container-engine")]
    public Task An_address_of_SSH_can_name_the_socket() => RunAsync(namesSocket: true);

    private async Task RunAsync(bool namesSocket)
    {
        var path = Environment.GetEnvironmentVariable("PATH");
        using var server = StartServer(out var port);
        try
        {
            await RunAsync(server, port, namesSocket);
        }
        finally
        {
            Environment.SetEnvironmentVariable("PATH", path);
            server.Kill();
        }
    }

    private async Task RunAsync(Process server, int port, bool namesSocket)
    {
        var engine = $"ssh://{Environment.UserName}@127.0.0.1:{port}{(namesSocket ? new Uri(Environment.GetEnvironmentVariable("DOCKER_HOST")!).LocalPath : "")}";
        await using (var services = CreateProvider(engine))
        {
            await using var redis = await services.GetRequiredService<ITopologyStarter>().StartAsync(new ServerSpec { Container = new(RedisImage), Arguments = ["--port", "{port}"] });
            Assert.Equal("+PONG", await AskRedisAsync(redis.Instances[0].Address, "PING"));
        }

        Assert.Empty(Directory.GetDirectories(Path.GetTempPath(), $"armadillo-ssh-{Environment.ProcessId}-*"));
        server.Kill();
        await server.WaitForExitAsync();
        await using var later = CreateProvider(engine);
        var failure = await Assert.ThrowsAnyAsync<Exception>(() => later.GetRequiredService<ITopologyStarter>().StartAsync(new ServerSpec { Container = new(RedisImage) }));
        Assert.Contains("Connection refused", failure.Message, StringComparison.Ordinal);
        Assert.Contains("Try it with: ssh ", failure.Message, StringComparison.Ordinal);
    }

    private ServiceProvider CreateProvider(string engine) => new ServiceCollection().AddArmadillo(options =>
    {
        options.RootDirectory = Root;
        options.Containers.Engine = engine;
        options.Containers.Pull = ImagePullPolicy.Never;
    }).BuildServiceProvider();

    /// <summary>Starts an SSH server as this user, and puts an ssh command that uses its key first on PATH.</summary>
    private Process StartServer(out int port)
    {
        using (var free = new TcpListener(IPAddress.Loopback, 0))
        {
            free.Start();
            port = ((IPEndPoint)free.LocalEndpoint).Port;
        }

        Directory.CreateDirectory(GetPath(""));
        Run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", GetPath("key"));
        File.WriteAllText(GetPath("known_hosts"), $"[127.0.0.1]:{port} {File.ReadAllText(GetPath("key.pub"))}");
        File.WriteAllText(GetPath("config"), $"IdentityFile {GetPath("key")}\nUserKnownHostsFile {GetPath("known_hosts")}\n");
        File.WriteAllText(GetPath("ssh"), $"#!/bin/sh\nexec /usr/bin/ssh -F {GetPath("config")} \"$@\"\n");
        Run("chmod", "+x", GetPath("ssh"));
        Environment.SetEnvironmentVariable("PATH", $"{GetPath("")}:{Environment.GetEnvironmentVariable("PATH")}");
        Run("mkdir", "-p", "/run/sshd");
        var server = Process.Start(
            "/usr/sbin/sshd", ["-D", "-f", "/dev/null", "-h", GetPath("key"), "-o", $"ListenAddress=127.0.0.1:{port}", "-o", $"AuthorizedKeysFile={GetPath("key.pub")}", "-o", "StrictModes=no", "-o", $"SetEnv=DOCKER_HOST={Environment.GetEnvironmentVariable("DOCKER_HOST")}", "-o", "PidFile=none"]);
        while (true)
        {
            try
            {
                using var client = new TcpClient("127.0.0.1", port);
                return server;
            }
            catch (SocketException)
            {
                Assert.False(server.HasExited);
                Thread.Yield();
            }
        }
    }

    private string GetPath(string file) => Path.Combine(Root, "sshd", file);

    private static void Run(string program, params string[] arguments)
    {
        using var process = Process.Start(program, arguments);
        process.WaitForExit();
        Assert.Equal(0, process.ExitCode);
    }
}
