using Armadillo.Testing.RabbitMq;

namespace Armadillo.Testing.Sweeps.Tests.Effects;

[Collection(nameof(Messenger))]
public sealed class ReplyQueueTests(Messenger messenger, RabbitMqServer broker)
{
    [Fact]
    public async Task The_reset_after_a_crash_keeps_the_reply_queue_of_the_new_process_instead_of_the_old_one()
    {
        var before = await GetReplyQueueAsync();

        await messenger["web"].KillAsync();
        await messenger["web"].RestartAsync();
        await messenger.ResetAsync();

        Assert.NotEqual(before, await GetReplyQueueAsync());
    }

    private async Task<string> GetReplyQueueAsync() =>
        Assert.Single((await broker.GetQueueLengthsAsync()).Keys, name => name.StartsWith("replies.", StringComparison.Ordinal));
}
