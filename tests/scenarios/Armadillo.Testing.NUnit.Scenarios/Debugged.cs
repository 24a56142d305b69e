namespace Armadillo.Testing.NUnit.Scenarios;

public sealed class Debugged
{
    /// <summary>Times out, except while servers are being debugged.</summary>
    [Test]
    [CancelAfter(1)]
    public Task Takes_longer_than_it_may(CancellationToken cancellationToken) => Task.Delay(TimeSpan.FromMilliseconds(500), cancellationToken);
}
