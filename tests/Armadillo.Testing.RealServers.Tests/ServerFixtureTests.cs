using System.Net.Sockets;
using System.Text;

namespace Armadillo.Testing.RealServers.Tests;

public sealed class RedisFixture() : ServerFixture("redis-server", "--port", "{port}", "--bind", "127.0.0.1", "--save", "", "--dir", "{data}");

public sealed class ServerFixtureTests : ServerTest
{
    [Fact]
    [Needs("redis-server")]
    public async Task A_one_line_fixture_runs_a_server_and_provides_its_address()
    {
        await using var redis = new RedisFixture();

        Assert.Equal("+PONG", await AskRedisAsync(redis.Address));
        Assert.Equal($"tcp://{redis.Address}/", redis.Server.Endpoint!.ToString());
    }

    [Fact]
    [Needs("redis-server")]
    public async Task A_server_can_be_started_without_a_fixture()
    {
        await using var redis = await Starter.StartAsync(
            new ServerSpec("redis-server", "--bind", "{listen}", "--port", "{port}", "--save", "", "--dir", "{data}"));

        Assert.Equal("+PONG", await AskRedisAsync(redis.Instances[0].Address));
    }

    [Fact]
    [Needs("nginx")]
    public async Task Placeholders_in_files_are_replaced_by_port_and_directories()
    {
        var executable = Prerequisites.GetPath("nginx");
        await using var nginx = await Starter.StartAsync(new ServerSpec(executable, "-p", "{directory}", "-c", "nginx.conf", "-e", "stderr")
        {
            Files = new Dictionary<string, string>
            {
                ["nginx.conf"] = "daemon off; pid nginx.pid; events { } http { access_log off; server { listen 127.0.0.1:{port}; include {directory}/conf/answer.conf; } }",
                ["conf/answer.conf"] = "return 200 'written to {{data}}';",
            },
            Readiness = Condition.Http("/"),
        });

        using var http = new HttpClient();
        Assert.Equal("written to {data}", await http.GetStringAsync(nginx.Instances[0].Endpoint));
    }

    private static async Task<string> AskRedisAsync(string address)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(System.Net.IPEndPoint.Parse(address));
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes("PING\r\n"));
        using var reader = new StreamReader(client.GetStream());
        return await reader.ReadLineAsync() ?? "";
    }
}
