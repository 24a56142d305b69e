using System.Net;
using System.Net.Sockets;
using Armadillo.Testing;
using Armadillo.Testing.Events;
using Microsoft.Extensions.DependencyInjection;

// A test host that HostDeathTests kills before it can stop its containers. Arguments: a directory, the name of the topology, the image, the number of containers.
// With 0 containers it asks a Redis in a container of its own, stops it and ends, for OwnContainerTests.
var (directory, name, image) = (args[0], args[1], args[2]);
var count = int.Parse(args[3], System.Globalization.CultureInfo.InvariantCulture);
await using var services = new ServiceCollection().AddArmadillo(options => options.RootDirectory = directory).BuildServiceProvider();

if (count == 0)
{
    await using var redis = await services.GetRequiredService<ITopologyStarter>().StartAsync(
        new ServerSpec("redis-server", "--bind", "{listen}", "--port", "{port}", "--dir", "{data}", "--protected-mode", "no")
        {
            Name = name,
            Container = new(image),
        });
    using var client = new TcpClient();
    await client.ConnectAsync(IPEndPoint.Parse(redis.Instances[0].Address));
    await client.GetStream().WriteAsync("PING\r\n"u8.ToArray());
    using var reader = new StreamReader(client.GetStream());
    Console.WriteLine(await reader.ReadLineAsync());
    return;
}

// They start one after another, so that one is always being created until all are running.
var instances = Enumerable.Range(1, count).Select(number => new InstanceSpec
{
    Name = $"server-{number}",
    Role = "server",
    Container = new ContainerSpec(image) { Network = number % 2 == 0 ? ContainerNetwork.Topology : ContainerNetwork.Host },
    Program = "sleep",
    Arguments = static _ => ["1000"],
    DependsOn = number == 1 ? [] : [Dependency.OnInstance($"server-{number - 1}")],
});

await services.GetRequiredService<ITopologyStarter>().StartAsync(
    new TopologySpec { Name = name, Instances = [.. instances] },
    topology => topology.Events.Subscribe(e =>
    {
        if (e is InstanceStateChanged { To: "Starting" or "Running" } change)
        {
            Console.WriteLine($"{change.To} {change.Instance}");
        }
    }));
await Task.Delay(Timeout.Infinite);
