using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Armadillo.Testing.Packages.Tests;

[Collection(nameof(Installation))]
public sealed class FailurePointPackageTests(Installation installation)
{
    public const string Package = "Armadillo.FailurePoints";

    [Fact]
    public async Task An_application_gets_no_other_assembly_and_the_feature_switch_keeps_it_from_any_test_host()
    {
        var project = installation.CreateShell("Production");
        await File.WriteAllTextAsync(
            Path.Combine(project.Directory, "Production.csproj"),
            $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType><TargetFramework>net11.0</TargetFramework><NuGetAudit>false</NuGetAudit>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="{Package}" Version="{installation.Version}" />
                <RuntimeHostConfigurationOption Include="{Package}.IsSupported" Value="false" Trim="true" />
              </ItemGroup>
            </Project>
            """);
        await File.WriteAllTextAsync(
            Path.Combine(project.Directory, "Program.cs"),
            $"""
            using var limit = new System.Threading.CancellationTokenSource(30_000);
            System.Console.Write(await {Package}.FailPoint.HitAsync("any", limit.Token) ?? "passed");
            """);
        await project.CheckAsync("dotnet", "build", "-o", "out");
        using var host = new TcpListener(IPAddress.Loopback, 0);
        host.Start();
        var variables = new Dictionary<string, string?>
        {
            ["ARMADILLO_FAILURE_POINTS_PORT"] = ((IPEndPoint)host.LocalEndpoint).Port.ToString(CultureInfo.InvariantCulture),
            ["ARMADILLO_FAILURE_POINTS_SECRET"] = "secret",
        };

        var output = await (project with { Variables = variables }).CheckAsync("dotnet", "out/Production.dll");

        Assert.Equal(("passed", false), (output, host.Pending()));
        Assert.Equal(
            [$"{Package}.dll", "Production.dll"],
            Directory.GetFiles(Path.Combine(project.Directory, "out"), "*.dll").Select(Path.GetFileName).Order(StringComparer.Ordinal));
    }
}
