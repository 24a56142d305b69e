using Armadillo.Testing.Links;

namespace Armadillo.Testing.Tests.Links;

public sealed class TlsTrialTests
{
    /// <summary>Like the thread of the links, that of the task has no synchronization context.</summary>
    [Fact]
    public async Task The_trial_for_other_systems_passes_where_links_decrypt() => Assert.True(await Task.Run(TlsTrial.Run));
}
