using System.Net.Http.Headers;
using System.Text;
using RabbitMQ.Client;

namespace Armadillo.Testing.RabbitMq.Tests;

/// <summary>Uses a RabbitMQ server as applications and administrators do.</summary>
internal static class Broker
{
    public static Task<IConnection> ConnectAsync(this RabbitMqServer server) =>
        new ConnectionFactory { Uri = new Uri(server.ConnectionString), AutomaticRecoveryEnabled = false }.CreateConnectionAsync();

    /// <summary>Opens a channel on which publishing waits for the confirmation.</summary>
    public static Task<IChannel> OpenChannelAsync(this IConnection connection) => connection.CreateChannelAsync(
        new CreateChannelOptions(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true));

    public static async Task UseAsync(this RabbitMqServer server, Func<IChannel, Task> useAsync)
    {
        await using var connection = await server.ConnectAsync();
        await using var channel = await connection.OpenChannelAsync();
        await useAsync(channel);
    }

    public static Task DeclareAsync(this IChannel channel, string queue, string type = "classic") => channel.QueueDeclareAsync(
        queue, durable: true, exclusive: false, autoDelete: false, new Dictionary<string, object?> { ["x-queue-type"] = type });

    public static Task SendAsync(this IChannel channel, string queue, string text = "text") =>
        channel.BasicPublishAsync("", queue, Encoding.UTF8.GetBytes(text)).AsTask();

    /// <summary>Sends a request such as <c>PUT vhosts/shop {}</c> to the HTTP API.</summary>
    public static async Task<string> RequestAsync(this RabbitMqServer server, string text)
    {
        var (access, words) = (server.Instance.Access, text.Split(' ', 3));
        using var client = LoopbackHttp.CreateClient();
        using var request = new HttpRequestMessage(new HttpMethod(words[0]), $"{access["managementUrl"]}/api/{words[1]}");
        var credentials = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{access["user"]}:{access["password"]}"));
        request.Headers.Authorization = new AuthenticationHeaderValue("Basic", credentials);
        request.Content = words.Length > 2 ? new StringContent(words[2].Replace('\'', '"'), Encoding.UTF8, "application/json") : null;
        using var response = await client.SendAsync(request);
        var body = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, $"{text}: {response.StatusCode} {body}");
        return body;
    }
}
