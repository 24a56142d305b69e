using Armadillo.Testing.Sweeps.Suites;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

public sealed class ApplicationIdentityTests
{
    [Theory]
    [InlineData("Jobs:PollMs", null, "100", false)]
    [InlineData("Jobs:Enabled", "false", "true", false)]
    [InlineData("Jobs:Interval", "01:00:00", "00:00:01", false)]
    [InlineData("ConnectionStrings:App", "Database=test_2", "Database=test_3", true)]
    [InlineData("Smtp:Port", "20001", "20002", true)]
    public void An_application_is_watched_again_if_a_setting_may_turn_its_worker_on(string key, string? one, string other, bool isSame) =>
        Assert.Equal(isSame, Identify(key, one) == Identify(key, other));

    private static string Identify(string key, string? value)
    {
        var configuration = new ConfigurationBuilder().AddInMemoryCollection([KeyValuePair.Create(key, value)]).Build();
        return ApplicationIdentity.Of(["Web"], new ServiceCollection(), configuration);
    }
}
