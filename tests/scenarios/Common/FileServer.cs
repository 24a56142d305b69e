using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Scenarios;

/// <summary>A server whose only state is its data directory.</summary>
public abstract class FileServer() : ServerFixture("sleep", "1000")
{
    /// <summary>Fails when an earlier test's file is there, and leaves one.</summary>
    public void CheckAndWrite()
    {
        var data = Server.Directories.Data;
        Check.Equal("baseline", string.Join(", ", Directory.GetFiles(data).Select(Path.GetFileName)));
        File.WriteAllText(Path.Combine(data, "of-a-test"), "");
    }

    protected override ServerSpec Configure(ServerSpec spec) => spec with { ResetDataDirectory = true };

    protected override void ConfigureServices(IServiceCollection services) => ScenarioRoot.Use(services, GetType().Name);

    protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
        File.WriteAllTextAsync(Path.Combine(Server.Directories.Data, "baseline"), "", cancellationToken);
}
