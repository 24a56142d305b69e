using Armadillo.Testing.Commands;

namespace Armadillo.Testing.Packages.Tests;

/// <summary>Runs the core's tests of static guards again, while real collectors instrument their set-ups.</summary>
[Collection(nameof(Installation))]
public sealed class CoverageCollectorTests(Installation installation)
{
    private const string Coverlet = """
        <DataCollector friendlyName="XPlat Code Coverage">
          <Configuration><IncludeTestAssembly>true</IncludeTestAssembly></Configuration>
        </DataCollector>
        """;

    [Fact]
    public async Task The_probes_of_a_collector_change_nothing_about_the_guards_of_a_set_up()
    {
        var project = installation.CreateShell("Coverage");
        await WriteProjectAsync(project.Directory);
        await project.CheckAsync("dotnet", "build");

        // The tests of the xUnit adapter run under Microsoft's collector too.
        string[] all = [Coverlet, ConfigureMicrosoft(isStatic: true), ConfigureMicrosoft(isStatic: false)];
        foreach (var (index, collector) in Matrix.Choose(usual: [Coverlet], inMatrix: all).Index())
        {
            await File.WriteAllTextAsync(
                Path.Combine(project.Directory, "coverage.runsettings"),
                $"""
                <RunSettings>
                  <DataCollectionRunSettings><DataCollectors>{collector}</DataCollectors></DataCollectionRunSettings>
                </RunSettings>
                """);
            var results = Path.Combine(project.Directory, $"results-{index}");

            await project.CheckAsync("dotnet", "test", "--no-build", "-s", "coverage.runsettings", "--results-directory", results);

            var report = Directory.GetFiles(results, "*.cobertura.xml", SearchOption.AllDirectories)[0];
            Assert.Contains("PropertyInCondition", await File.ReadAllTextAsync(report), StringComparison.Ordinal);
        }
    }

    private static string ConfigureMicrosoft(bool isStatic) => $"""
        <DataCollector friendlyName="Code Coverage">
          <Configuration>
            <Format>cobertura</Format>
            <CodeCoverage>
              <EnableStaticManagedInstrumentation>{isStatic}</EnableStaticManagedInstrumentation>
              <EnableDynamicManagedInstrumentation>{!isStatic}</EnableDynamicManagedInstrumentation>
            </CodeCoverage>
          </Configuration>
        </DataCollector>
        """;

    /// <summary>The project has the name of the core's tests, to which its internals are visible.</summary>
    private async Task WriteProjectAsync(string directory)
    {
        await File.WriteAllTextAsync(Path.Combine(directory, "SlowAttribute.cs"), "class SlowAttribute : Attribute;");
        await File.WriteAllTextAsync(
            Path.Combine(directory, "Armadillo.Testing.Tests.csproj"),
            $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <TargetFramework>net10.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings><Nullable>enable</Nullable>
                <NuGetAudit>false</NuGetAudit><RunAnalyzers>false</RunAnalyzers>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="Armadillo.Testing" Version="{installation.Version}" />
                <PackageReference Include="coverlet.collector" Version="10.1.1" />
                <PackageReference Include="Microsoft.NET.Test.Sdk" Version="18.11.0" />
                <PackageReference Include="xunit" Version="{VersionRange.Of("xunit").Newest}" />
                <PackageReference Include="xunit.runner.visualstudio" Version="4.0.1" />
                <Compile Include="{Checkout.Root}/tests/Armadillo.Testing.Tests/Level1/RunOnce/*.cs" />
                <Using Include="Xunit" />
              </ItemGroup>
            </Project>
            """);
    }
}
