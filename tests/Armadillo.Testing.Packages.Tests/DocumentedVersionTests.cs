using System.Globalization;
using Armadillo.Testing.Commands;

namespace Armadillo.Testing.Packages.Tests;

/// <summary>
/// Compares docs/reference/platforms.md with the versions that other files pin or promise. <see cref="NewProjects"/> reads the remaining
/// ones from that page.
/// </summary>
public sealed class DocumentedVersionTests
{
    private const string ServerScript = "scripts/test-servers.sh";
    private const string Template = "templates/armadillo-tests/ServerTests1.csproj";
    private const string Web = "tests/Armadillo.Testing.AspNetCore.Tests/Armadillo.Testing.AspNetCore.Tests.csproj";
    private const string EfCore8 = "tests/Armadillo.Testing.Postgres.EfCore8.Tests/Armadillo.Testing.Postgres.EfCore8.Tests.csproj";

    [Theory]
    [InlineData("xunit")]
    [InlineData("xunit.v3", "xunit.v3.mtp-off")]
    [InlineData("NUnit")]
    [InlineData("MSTest.TestFramework")]
    [InlineData("TUnit")]
    [InlineData("Npgsql")]
    [InlineData("Npgsql.EntityFrameworkCore.PostgreSQL")]
    [InlineData("MongoDB.Driver")]
    [InlineData("Testcontainers")]
    [InlineData("Microsoft.Extensions.Configuration.Json")]
    [InlineData("Microsoft.AspNetCore.Mvc.Testing")]
    [InlineData("Polly.Core")]
    [InlineData("YamlDotNet")]
    public void The_repository_uses_the_newest_version(string name, string? package = null) =>
        AssertContains("Directory.Packages.props", $"\"{package ?? name}\" Version=\"{VersionRange.Of(name).Newest}\"");

    [Theory]
    [InlineData("xunit.v3", Template, "Version")]
    [InlineData("NUnit", Template, "Version")]
    [InlineData("Npgsql.EntityFrameworkCore.PostgreSQL", EfCore8, "VersionOverride")]
    [InlineData("Testcontainers", "Directory.Packages.props", "Version")]
    [InlineData("Microsoft.AspNetCore.Mvc.Testing", Web, "VersionOverride")]
    public void A_tested_project_uses_the_oldest_version(string name, string file, string attribute) =>
        AssertContains(file, $"\"{name}\" {attribute}=\"{VersionRange.Of(name).Oldest}\"");

    [Fact]
    public void The_test_script_installs_the_servers_that_Debian_lacks()
    {
        AssertContains(ServerScript, $"postgresql={VersionRange.Of("PostgreSQL").Newest}");
        AssertContains(ServerScript, $"mysql-server={VersionRange.Of("MySQL").Oldest}");
        AssertContains(ServerScript, $"mysql-server={VersionRange.Of("MySQL").Newest}");
        AssertContains(ServerScript, $"mongodb={VersionRange.Of("MongoDB").Oldest}");
        AssertContains(ServerScript, $"mongodb={VersionRange.Of("MongoDB").Newest}");
    }

    [Theory]
    [InlineData("xunit", "start/test-frameworks", "xUnit v2, {0} to {1}")]
    [InlineData("xunit.v3", "start/test-frameworks", "xUnit v3, {0} to {1}")]
    [InlineData("NUnit", "start/test-frameworks", "NUnit {0} to {1}")]
    [InlineData("MSTest.TestFramework", "start/test-frameworks", "MSTest {0} to {1}")]
    [InlineData("TUnit", "start/test-frameworks", "TUnit {0} to {1}")]
    [InlineData("MongoDB.Driver", "servers/mongodb", "`MongoDB.Driver` {0} or later")]
    [InlineData("PostgreSQL", "servers/postgres", "PostgreSQL {0} or later")]
    public void Other_pages_name_the_same_versions(string name, string page, string format)
    {
        var range = VersionRange.Of(name);

        AssertContains($"docs/{page}.md", string.Format(CultureInfo.InvariantCulture, format, range.Oldest, range.Newest));
    }

    private static void AssertContains(string file, string text) => Assert.True(
        File.ReadAllText(Path.Combine(Checkout.Root, file)).Contains(text, StringComparison.Ordinal),
        $"{file} does not agree with docs/reference/platforms.md, which calls for: {text}");
}
