using System.Runtime.InteropServices;
using Armadillo.Testing.Containers.Engines;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>Tests that run in a container themselves, as in many CI jobs, and use the engine that has started it.</summary>
public sealed class OwnContainerTests : ContainerTest
{
    [Fact]
    [Needs("container-engine")]
    public async Task Servers_are_reached_from_a_container_into_which_the_socket_of_the_engine_is_mounted()
    {
        var name = $"inner-{Guid.NewGuid():N}";
        var engine = Environment.GetEnvironmentVariable("DOCKER_HOST")!;
        var dotnet = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));
        string[] directories = ["/usr", dotnet, AppContext.BaseDirectory, Path.GetDirectoryName(new Uri(engine).LocalPath)!];
        var host = new ServerSpec(Path.Combine(AppContext.BaseDirectory, "container-host"), "/tmp", name, RedisImage, "0")
        {
            Container = new("armadillo-tests/empty:1") { Network = ContainerNetwork.Topology, User = "0", Mounts = [.. directories.Distinct().Select(directory => new ContainerMount(directory, directory))] },
            Environment = new Dictionary<string, string> { ["DOCKER_HOST"] = engine, ["DOTNET_ROOT"] = dotnet, ["DOTNET_SYSTEM_GLOBALIZATION_INVARIANT"] = "1", ["HOME"] = "/tmp" },
        };

        await using var topology = await Starter.StartAsync(new TopologySpec { Name = "ci-job", Instances = [host.ToInstanceSpec() with { RunsToCompletion = true }] });

        Assert.Equal("+PONG", topology.Instances[0].Log.Tail(1)[0].Text);
        Assert.Empty(await Engine.GetContainerIdsAsync(name));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task Files_that_the_engine_cannot_see_are_copied()
    {
        var name = $"hidden-{Guid.NewGuid():N}";
        var directory = Directory.CreateDirectory(Path.Combine(Root, "hidden")).FullName;
        var host = new ServerSpec("unshare", "-m", "sh", "-c", "mount -t tmpfs tmpfs \"$1\" && exec \"$0\" \"$@\"", Path.Combine(AppContext.BaseDirectory, "container-host"), directory, name, RedisImage, "0");

        await using var topology = await Starter.StartAsync(new TopologySpec { Name = "own-mounts", Instances = [host.ToInstanceSpec() with { RunsToCompletion = true }] });

        Assert.Equal("+PONG", topology.Instances[0].Log.Tail(1)[0].Text);
    }

    [Theory]
    [InlineData("36 35 254:0 /var/lib/docker/containers/{0}/hostname /etc/hostname rw,relatime - ext4 /dev/vda rw")]
    [InlineData("36 35 0:24 /containers/storage/overlay-containers/{0}/userdata/hostname /etc/hostname rw - tmpfs tmpfs rw")]
    public void The_id_of_the_container_is_found_in_the_mount_table(string line)
    {
        var id = string.Concat(Enumerable.Repeat("0123456789abcdef", 4));

        Assert.Equal(id, OwnContainer.FindId("22 28 0:21 / /sys rw - sysfs sysfs rw\n" + string.Format(System.Globalization.CultureInfo.InvariantCulture, line, id) + "\n"));
        Assert.Null(OwnContainer.FindId("22 28 0:21 / /etc/hostname rw - ext4 /dev/vda rw\n"));
    }
}
