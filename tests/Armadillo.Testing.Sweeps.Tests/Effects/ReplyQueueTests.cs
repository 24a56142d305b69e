using Armadillo.Testing.RabbitMq;

namespace Armadillo.Testing.Sweeps.Tests.Effects;

public sealed class ReplyQueueTests(Messenger messenger, RabbitMqServer broker) : IClassFixture<Messenger>
{
    [Fact]
    public async Task The_reset_after_a_crash_keeps_the_reply_queue_of_the_new_process_instead_of_the_old_one()
    {
        var before = Assert.Single(await broker.GetQueueLengthsAsync()).Key;

        await messenger["web"].KillAsync();
        await messenger["web"].RestartAsync();
        await messenger.ResetAsync();

        Assert.NotEqual(before, Assert.Single(await broker.GetQueueLengthsAsync()).Key);
    }
}
