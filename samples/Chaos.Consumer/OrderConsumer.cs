using System.Text;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace ChaosRuns;

/// <summary>An application that consumes a queue, and writes a line to a file for each message that it processes.</summary>
public sealed class OrderConsumer
{
    /// <summary>Acknowledgements trail the processing by this many messages, as they do in a consumer that sends them in batches.</summary>
    private const ulong UnacknowledgedCount = 5;

    private OrderConsumer()
    {
    }

    public static async Task Main()
    {
        var (queue, file) = (GetSetting("QUEUE"), GetSetting("PROCESSED_FILE"));
        var isIdempotent = bool.Parse(GetSetting("IDEMPOTENT"));
        await File.AppendAllTextAsync(file, "");
        HashSet<string> processed = [.. await File.ReadAllLinesAsync(file)];

        await using var connection = await new ConnectionFactory { Uri = new(GetSetting("RABBITMQ")) }.CreateConnectionAsync();
        await using var channel = await connection.CreateChannelAsync();
        await channel.QueueDeclareAsync(queue, durable: true, exclusive: false, autoDelete: false);
        var consumer = new AsyncEventingBasicConsumer(channel);
        consumer.ReceivedAsync += async (_, delivery) =>
        {
            var id = Encoding.UTF8.GetString(delivery.Body.Span);
            if (processed.Add(id) || !isIdempotent)
            {
                await File.AppendAllTextAsync(file, $"{id}\n");
            }

            if (delivery.DeliveryTag > UnacknowledgedCount)
            {
                await channel.BasicAckAsync(delivery.DeliveryTag - UnacknowledgedCount, multiple: true);
            }
        };
        await channel.BasicConsumeAsync(queue, autoAck: false, consumer);
        Console.WriteLine("consuming");
        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System);
    }

    private static string GetSetting(string name) =>
        Environment.GetEnvironmentVariable(name) ?? throw new InvalidOperationException($"Set the environment variable {name}.");
}
