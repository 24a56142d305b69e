using Xunit;

namespace Armadillo.Testing.XunitV3.ScopedScenarios;

public sealed class Debugged
{
    /// <summary>Times out, except while servers are being debugged.</summary>
    [Fact(Timeout = 1)]
    public Task Takes_longer_than_it_may() => Task.Delay(TimeSpan.FromMilliseconds(500), TestContext.Current.CancellationToken);
}
