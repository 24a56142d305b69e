using Armadillo.Testing.Commands;

namespace Armadillo.Testing.Packages.Tests;

/// <summary>Follows "As a git submodule" of docs/start/test-frameworks.md, with the last commit of the checkout.</summary>
[Collection(nameof(Installation))]
public sealed class SubmoduleTests(Installation installation)
{
    private const string Imports = """
          <Import Project="../armadillo/src/InRepository.targets" />
          <Import Project="../armadillo/emulator/InRepository.targets" />
        </Project>
        """;

    [Fact]
    [MatrixOnly(nameof(NewProjectTests.The_tests_of_the_template_pass_for_every_server_without_the_debug_API))]
    [Needs("git")]
    public async Task The_first_test_of_the_README_passes_with_project_references()
    {
        var shell = installation.CreateShell("Submodule");
        await shell.CheckAsync("git", "init", "--quiet");
        await shell.CheckAsync("git", "-c", "protocol.file.allow=always", "submodule", "--quiet", "add", Checkout.Root, "armadillo");
        await shell.CheckAsync("dotnet", "new", "xunit", "--output", "Tests", "--no-restore");
        await shell.CheckAsync(
            "dotnet", "add", "Tests", "reference", "armadillo/src/Armadillo.Testing.Xunit", "armadillo/src/Armadillo.Testing.ArangoDb");
        var projectPath = Path.Combine(shell.Directory, "Tests", "Tests.csproj");
        var project = await File.ReadAllTextAsync(projectPath);
        await File.WriteAllTextAsync(projectPath, project.Replace("</Project>", Imports, StringComparison.Ordinal));
        var readme = await File.ReadAllTextAsync(Path.Combine(Checkout.Root, "README.md"));
        await File.WriteAllTextAsync(Path.Combine(shell.Directory, "Tests", "UnitTest1.cs"), readme.Split("```csharp")[1].Split("```")[0]);

        var output = await shell.CheckAsync(
            "env", "ARMADILLO_ARANGOD=emulator", "dotnet", "test", "Tests", "-p:NuGetAudit=false", "-p:RunAnalyzersDuringBuild=false");

        NewProjectTests.AssertPassed(1, output);
    }
}
