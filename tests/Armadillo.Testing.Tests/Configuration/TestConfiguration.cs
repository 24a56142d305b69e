using Armadillo.Testing.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Tests.Configuration;

/// <summary>A directory with configuration files, environment variables, and service containers that see only these.</summary>
internal sealed class TestConfiguration : IDisposable
{
    private readonly Dictionary<string, string?> _variables = [];

    public string Directory { get; } = System.IO.Directory.CreateTempSubdirectory("armadillo-configuration-").FullName;

    public TestConfiguration WithFile(string json, string name = "armadillo.json")
    {
        System.IO.File.WriteAllText(Path.Combine(Directory, name), json);
        return this;
    }

    public TestConfiguration WithVariable(string name, string value)
    {
        _variables[name["ARMADILLO_".Length..].Replace("__", ":", StringComparison.Ordinal)] = value;
        return this;
    }

    public ServiceProvider Build(Action<IServiceCollection>? add = null)
    {
        var variables = new ConfigurationBuilder().AddInMemoryCollection(_variables).Build();
        var environment = new ConfigurationEnvironment(Directory, variables);
        var services = new ServiceCollection().AddSingleton(environment).AddArmadillo();
        add?.Invoke(services);
        return services.BuildServiceProvider();
    }

    public ArmadilloOptions GetOptions(Action<IServiceCollection>? add = null)
    {
        using var services = Build(add);
        return services.GetRequiredService<IOptions<ArmadilloOptions>>().Value;
    }

    /// <summary>Returns the configuration problems, with <c>&lt;dir&gt;</c> in place of the directory.</summary>
    public IEnumerable<string> GetProblems(Action<IServiceCollection>? add = null) =>
        Assert.Throws<ConfigurationException>(() => GetOptions(add)).Problems.Select(problem => problem.Replace(Directory, "<dir>", StringComparison.Ordinal));

    public void Dispose() => System.IO.Directory.Delete(Directory, recursive: true);
}
