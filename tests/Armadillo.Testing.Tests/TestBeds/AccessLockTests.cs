using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Tests.TestBeds;

public sealed class AccessLockTests
{
    private readonly AccessLock _lock = new();

    [Fact]
    public async Task Shared_holders_can_enter_together()
    {
        await EnterAsync(isShared: true);
        await EnterAsync(isShared: true);
        var exclusive = EnterAsync(isShared: false);

        _lock.Leave();
        Assert.False(exclusive.IsCompleted);
        _lock.Leave();

        await exclusive;
    }

    [Fact]
    public async Task Later_shared_requests_do_not_overtake_a_waiting_exclusive_one()
    {
        await EnterAsync(isShared: true);
        var exclusive = EnterAsync(isShared: false);
        var later = EnterAsync(isShared: true);
        var last = EnterAsync(isShared: true);

        _lock.Leave();
        await exclusive;
        Assert.False(later.IsCompleted || last.IsCompleted);
        _lock.Leave();

        await Task.WhenAll(later, last);
    }

    [Fact]
    public async Task A_cancelled_request_does_not_block_others()
    {
        using var cancellation = new CancellationTokenSource();
        await EnterAsync(isShared: true);
        var exclusive = _lock.EnterAsync(isShared: false, cancellation.Token);
        var later = EnterAsync(isShared: true);

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => exclusive);
        await later;
    }

    private Task EnterAsync(bool isShared) => _lock.EnterAsync(isShared, CancellationToken.None);
}
