using System.Text.Json;
using Npgsql;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Outbox.Service;

/// <summary>Writes an invoice for each order that is published. A message may arrive twice, so a second invoice is ignored.</summary>
public sealed class Invoicing(NpgsqlDataSource database, Publisher publisher) : IHostedService
{
    private IChannel? _channel;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        _channel = await publisher.Connection.CreateChannelAsync(cancellationToken: cancellationToken);
        var consumer = new AsyncEventingBasicConsumer(_channel);
        consumer.ReceivedAsync += (_, message) => InvoiceAsync(_channel, message);
        await _channel.BasicConsumeAsync(Publisher.Queue, autoAck: false, consumer, cancellationToken);
    }

    public Task StopAsync(CancellationToken cancellationToken) => _channel?.CloseAsync(cancellationToken) ?? Task.CompletedTask;

    private async Task InvoiceAsync(IChannel channel, BasicDeliverEventArgs message)
    {
        await using var insert = database.CreateCommand("INSERT INTO invoices VALUES ($1) ON CONFLICT DO NOTHING");
        insert.Parameters.AddWithValue(JsonSerializer.Deserialize<int>(message.Body.Span));
        await insert.ExecuteNonQueryAsync();
        await channel.BasicAckAsync(message.DeliveryTag, multiple: false);
    }
}
