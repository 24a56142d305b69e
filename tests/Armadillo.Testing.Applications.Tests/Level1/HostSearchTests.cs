using Armadillo.Testing.Hosts;
using Armadillo.Testing.Inference;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.Applications.Tests.Level1;

public sealed class HostSearchTests
{
    private static bool _hasUnusedInitializerRun;

    [Fact]
    public void The_search_for_shared_applications_runs_no_static_initializer()
    {
        using var host = new HostBuilder().Build();
        var search = new HostSearch(typeof(Unused), []);

        Assert.False(search.FindsInAssembly(new ApplicationHost(host, [])));
        Assert.False(_hasUnusedInitializerRun);
    }

    private static class Unused
    {
        static Unused() => _hasUnusedInitializerRun = true;

        public static IHost? Application { get; set; }
    }
}
