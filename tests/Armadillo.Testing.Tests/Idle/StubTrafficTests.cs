using Armadillo.Testing.Tests.Baselines;
using Armadillo.Testing.Tests.FailurePoints;
using Armadillo.Testing.Tests.Processes;

namespace Armadillo.Testing.Tests.Idle;

public sealed class StubTrafficTests
{
    [Fact]
    public async Task The_wait_for_an_idle_system_lasts_while_a_stub_works_on_a_request()
    {
        await using var tests = new TestSeries<Stub>(() => new());
        var stub = tests.Fixture;

        await tests.RunAsync(async () =>
        {
            var call = stub.PostAsync(Stub.SlowPath);
            await Workbench.WaitUntilAsync(() => !stub.Received.IsEmpty, "the stub should get the request");

            var timeout = await Assert.ThrowsAsync<WaitTimeoutException>(() => stub.WaitUntilIdleAsync(TimeSpan.Zero));
            stub.Received.Clear();
            await stub.WaitUntilIdleAsync();

            Assert.Matches("stub: POST /slow.*WaitForAsync", timeout.Message);
            Assert.Equal("200 ok", await call);
        });
    }
}
