using System.Text;
using System.Threading.Channels;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;
using RabbitMQ.Client.Exceptions;

namespace Armadillo.Testing.RabbitMq.Tests;

/// <summary>Provokes each error for real, and then injects it.</summary>
[Slow]
[Collection(nameof(Queues))]
public sealed class BrokerErrorTests(RabbitMqServer server, TestVirtualHost host, ExistingRabbitMqTests.ForeignServer impatient)
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private FailurePointSet Points => host.FailurePoints;

    [Fact]
    public async Task A_late_acknowledgement_closes_the_channel_and_a_consumer_timeout_interrupts_the_handler_like_the_real_timeout()
    {
        await CompareLateAcknowledgementAsync(impatient.Server.ConnectionString);
        await CompareConsumerTimeoutAsync(impatient.Server.ConnectionString);

        await impatient.Server.UseAsync(channel => channel.QueueDeleteAsync("orders"));
    }

    [Fact]
    public async Task An_error_closes_the_channel_of_a_publish_like_the_real_one()
    {
        await using var connection = await ConnectAsync(host.ConnectionString);
        var real = await PublishAsync("gone");

        await Points.SetAsync(Requests.Containing("xxx"), RabbitMqErrors.Error(404, real.ReplyText));

        Assert.Equal($"{real}", $"{await PublishAsync("")}");
        Assert.Equal(0, (await host.GetQueueLengthsAsync())["orders"]);

        async Task<ShutdownEventArgs> PublishAsync(string exchange)
        {
            var channel = await FillAsync(connection);
            var body = Encoding.ASCII.GetBytes(new string('x', 300_000));
            await Assert.ThrowsAnyAsync<OperationInterruptedException>(() => channel.BasicPublishAsync(exchange, "orders", body).AsTask());
            return channel.CloseReason!;
        }
    }

    [Theory]
    [InlineData(406, true)]
    [InlineData(320, false)]
    public async Task The_code_of_an_error_at_a_declaration_decides_whether_the_connection_stays(int code, bool stays)
    {
        await using var connection = await ConnectAsync(host.ConnectionString);
        await Points.SetAsync(Requests.Declaring("mails"), RabbitMqErrors.Error(code, "refused"));
        var channel = await connection.OpenChannelAsync();

        var error = await Assert.ThrowsAnyAsync<OperationInterruptedException>(() => channel.DeclareAsync("mails"));

        Assert.Equal((code, stays), ((int)error.ShutdownReason!.ReplyCode, connection.IsOpen));
        Assert.DoesNotContain("mails", (await host.GetQueueLengthsAsync()).Keys);
    }

    [Fact]
    public async Task A_rejected_publish_is_like_that_to_a_full_queue_and_later_ones_are_confirmed()
    {
        await using var connection = await ConnectAsync(host.ConnectionString);
        await using var channel = await connection.OpenChannelAsync();
        var full = new Dictionary<string, object?> { ["x-max-length"] = 0, ["x-overflow"] = "reject-publish" };
        await channel.QueueDeclareAsync("full", durable: true, exclusive: false, autoDelete: false, full);
        await channel.DeclareAsync("mails");
        await channel.DeclareAsync("orders");
        var real = await PublishAsync("full");

        await using (await Points.SetAsync(Requests.Writing("orders"), RabbitMqErrors.PublishRejected))
        {
            Assert.Equal(real, await PublishAsync("orders"));
        }

        await channel.SendAsync("orders").WaitAsync(_timeout);
        Assert.Equal(["PublishException", null, "PublishException", "PublishException", null, "0"], real);

        async Task<List<string?>> PublishAsync(string queue)
        {
            string[] queues = [queue, "mails", queue, queue, "mails"];
            var errors = await Task.WhenAll(queues.Select(one => Record.ExceptionAsync(() => channel.SendAsync(one)))).WaitAsync(_timeout);
            return [.. errors.Select(error => error?.GetType().Name), $"{await channel.MessageCountAsync(queue)}"];
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cancelled_consumer_is_like_that_of_a_deleted_queue_and_its_messages_come_again(bool isMultiple)
    {
        await using var connection = await ConnectAsync(host.ConnectionString);
        var real = await ObserveAsync(channel => channel.QueueDeleteAsync("orders"));

        await Points.SetAsync(Requests.Acknowledging("orders"), RabbitMqErrors.ConsumerCancelled.Once());

        Assert.Equal(real, await ObserveAsync(channel => channel.BasicAckAsync(1, isMultiple).AsTask()));
        Assert.Equal("a again, b again", await TakeAsync(connection, 2));

        async Task<string> ObserveAsync(Func<IChannel, Task> provokeAsync)
        {
            var channel = await FillAsync(connection, "a", "b");
            var consumer = await Consumer.StartAsync(channel, autoAck: false);
            await consumer.ReadAsync(2);
            await provokeAsync(channel);
            var notice = await consumer.ReadAsync(1);
            await channel.BasicAckAsync(2, isMultiple);
            await channel.DeclareAsync("orders");
            return $"{notice} {channel.IsOpen} {await channel.ConsumerCountAsync("orders")}";
        }
    }

    [Fact]
    public async Task A_consumer_can_be_cancelled_at_its_start_and_the_next_one_gets_the_messages()
    {
        await using var connection = await ConnectAsync(host.ConnectionString);
        var channel = await FillAsync(connection, "a");
        await Points.SetAsync(Requests.Subscribing("orders"), RabbitMqErrors.ConsumerCancelled.Once());

        var consumer = await Consumer.StartAsync(channel, autoAck: false);

        Assert.Equal("cancelled", await consumer.ReadAsync(1));
        Assert.StartsWith("a", await TakeAsync(connection, 1), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_commit_is_selected_by_what_its_transaction_published()
    {
        await using var connection = await ConnectAsync(host.ConnectionString);
        var channel = await connection.CreateChannelAsync();
        await channel.TxSelectAsync();
        await Points.SetAsync(Requests.Commit.And(Requests.Writing("orders")), RabbitMqErrors.Error(406, "partial tx completion"));

        await channel.SendAsync("mails");
        await channel.TxCommitAsync();
        await channel.SendAsync("orders");

        await Assert.ThrowsAnyAsync<OperationInterruptedException>(() => channel.TxCommitAsync());
    }

    [Fact]
    public async Task A_wrong_password_is_like_the_real_one()
    {
        var real = await FailToConnectAsync($"{new UriBuilder(host.ConnectionString) { Password = "wrong" }}");

        await server.Instance.FailurePoints.SetAsync(Requests.Login, RabbitMqErrors.WrongPassword);

        Assert.Equal(real.Message, Assert.IsType<AuthenticationFailureException>(await FailToConnectAsync(host.ConnectionString)).Message);
    }

    [Fact]
    public async Task Too_many_connections_refuse_a_new_one_like_the_real_limit()
    {
        await server.RequestAsync($"PUT vhost-limits/{host.Name}/max-connections {{'value':0}}");
        var real = await GetRefusalAsync();
        await server.RequestAsync($"DELETE vhost-limits/{host.Name}/max-connections");

        await Points.SetAsync(Requests.Login, RabbitMqErrors.TooManyConnections);

        var injected = await GetRefusalAsync();
        Assert.Equal((real.Initiator, real.ReplyCode, real.MethodId), (injected.Initiator, injected.ReplyCode, injected.MethodId));

        async Task<ShutdownEventArgs> GetRefusalAsync() =>
            Assert.IsType<OperationInterruptedException>(await FailToConnectAsync(host.ConnectionString)).ShutdownReason!;
    }

    private static Task<IConnection> ConnectAsync(string address) =>
        new ConnectionFactory { Uri = new Uri(address), AutomaticRecoveryEnabled = false }.CreateConnectionAsync();

    private static async Task<Exception> FailToConnectAsync(string address) =>
        (await Assert.ThrowsAsync<BrokerUnreachableException>(() => ConnectAsync(address))).InnerException!;

    private static async Task<IChannel> FillAsync(IConnection connection, params string[] messages)
    {
        var channel = await connection.OpenChannelAsync();
        await channel.DeclareAsync("orders");
        foreach (var message in messages)
        {
            await channel.SendAsync("orders", message);
        }

        return channel;
    }

    private static async Task<string> TakeAsync(IConnection connection, int count)
    {
        var consumer = await Consumer.StartAsync(await connection.CreateChannelAsync(), autoAck: true);
        return await consumer.ReadAsync(count);
    }

    private async Task CompareConsumerTimeoutAsync(string impatientAddress)
    {
        var real = await ObserveAsync(impatientAddress, () => Task.CompletedTask);
        real = real.Replace(" 1 ms", " 1800000 ms", StringComparison.Ordinal);

        await SetAsync();
        Assert.Equal(real, await ObserveAsync(host.ConnectionString, () => Task.CompletedTask));
        Assert.Equal(real, await ObserveAsync(host.ConnectionString, duringWorkAsync: SetAsync));
        Assert.Matches("^AlreadyClosedException .* a again$", real);

        Task SetAsync() => Points.SetAsync(Requests.Acknowledging("orders"), RabbitMqErrors.ConsumerTimeout.Once());

        static async Task<string> ObserveAsync(string address, Func<Task> duringWorkAsync)
        {
            await using var connection = await ConnectAsync(address);
            var channel = await FillAsync(connection, "a");
            var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var outcome = new TaskCompletionSource<Exception?>(TaskCreationOptions.RunContinuationsAsynchronously);
            var consumer = new AsyncEventingBasicConsumer(channel);
            consumer.ReceivedAsync += async (_, message) =>
            {
                started.TrySetResult();
                await Record.ExceptionAsync(() => Task.Delay(Timeout.Infinite, message.CancellationToken));
                outcome.TrySetResult(await Record.ExceptionAsync(async () => await channel.BasicAckAsync(message.DeliveryTag, false)));
            };
            await channel.BasicConsumeAsync("orders", autoAck: false, consumer);
            await started.Task.WaitAsync(_timeout);
            await duringWorkAsync();

            var error = await outcome.Task.WaitAsync(_timeout);
            return $"{error?.GetType().Name} {error?.Message} {await TakeAsync(connection, 1)}";
        }
    }

    private async Task CompareLateAcknowledgementAsync(string impatientAddress)
    {
        var real = await ObserveAsync(impatientAddress, acknowledges: false);

        await Points.SetAsync(Requests.Acknowledging("orders"), RabbitMqErrors.AcknowledgementTimeout.Once());

        Assert.Equal(real.Replace(" 1 ms", " 1800000 ms", StringComparison.Ordinal), await ObserveAsync(host.ConnectionString, true));
        Assert.EndsWith("a again", real, StringComparison.Ordinal);

        static async Task<string> ObserveAsync(string address, bool acknowledges)
        {
            await using var connection = await ConnectAsync(address);
            var channel = await FillAsync(connection, "a");
            var closed = new TaskCompletionSource<ShutdownEventArgs>(TaskCreationOptions.RunContinuationsAsynchronously);
            channel.ChannelShutdownAsync += (_, reason) => Task.FromResult(closed.TrySetResult(reason));
            var consumer = await Consumer.StartAsync(channel, autoAck: false);
            if (acknowledges)
            {
                await consumer.ReadAsync(1);
                await channel.BasicAckAsync(1, multiple: false);
            }

            return $"{await closed.Task.WaitAsync(_timeout)} {await TakeAsync(connection, 1)}";
        }
    }

    /// <summary>Lists what the broker tells it.</summary>
    private sealed class Consumer(ChannelReader<string> events)
    {
        public static async Task<Consumer> StartAsync(IChannel channel, bool autoAck)
        {
            var events = Channel.CreateUnbounded<string>();
            var consumer = new AsyncEventingBasicConsumer(channel);
            consumer.ReceivedAsync += (_, one) => AddAsync(Encoding.UTF8.GetString(one.Body.Span) + (one.Redelivered ? " again" : ""));
            consumer.UnregisteredAsync += (_, _) => AddAsync(channel.CloseReason?.ToString() ?? "cancelled");
            await channel.BasicConsumeAsync("orders", autoAck, consumer);
            return new Consumer(events);

            Task AddAsync(string text) => events.Writer.WriteAsync(text).AsTask();
        }

        public async Task<string> ReadAsync(int count) =>
            string.Join(", ", await events.ReadAllAsync().Take(count).ToListAsync().AsTask().WaitAsync(_timeout));
    }
}
