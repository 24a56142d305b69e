using System.Text.RegularExpressions;
using Armadillo.Testing.Commands;

namespace Armadillo.Testing.Packages.Tests;

/// <summary>Pastes the README's three fixtures and its PostgreSQL example into a project.</summary>
internal static partial class ReadmeExamples
{
    public static async Task PasteAsync(string directory, bool isNUnit)
    {
        var readme = await File.ReadAllTextAsync(Path.Combine(Checkout.Root, "README.md"));
        var blocks = readme.Split("```csharp").Skip(1).Select(text => text.Split("```")[0]).ToList();
        var otherFixtures = blocks.First(block => block.Contains("<AgencyFixture>", StringComparison.Ordinal));
        var postgres = blocks.First(block => block.Contains(": PostgresFixture(", StringComparison.Ordinal));

        await WriteAsync("ConflictTests.cs", blocks[0]);
        await WriteAsync("OtherFixtureTests.cs", otherFixtures);
        await WriteAsync("OrderTests.cs", $"using Armadillo.Testing.Postgres; using ExampleShop; using Xunit; {postgres}");

        // The example assumes these files.
        Copy("tests/apps/Armadillo.Testing.ExampleShop/Orders.cs");
        Copy("tests/Armadillo.Testing.Examples.Tests/Files/schema.sql");

        Task WriteAsync(string file, string code) => File.WriteAllTextAsync(Path.Combine(directory, file), isNUnit ? ToNUnit(code) : code);

        void Copy(string path) => File.Copy(Path.Combine(Checkout.Root, path), Path.Combine(directory, Path.GetFileName(path)));
    }

    /// <summary>Moves each fixture into the constructor, as the README says. The assertions stay those of <c>xunit.assert</c>.</summary>
    public static string ToNUnit(string code) => "using Assert = Xunit.Assert;\n"
        + TestClass().Replace(code, ToNUnitClass).Replace("[Fact]", "[NUnit.Framework.Test]", StringComparison.Ordinal);

    private static string ToNUnitClass(Match testClass)
    {
        var fixture = testClass.Groups["fixture"].Value;
        var parameters = testClass.Groups["parameters"].Value;
        if (!parameters.Contains(fixture, StringComparison.Ordinal))
        {
            parameters = $"{fixture} fixture, {parameters}";
        }

        return $"[TopologyTests] public sealed class {testClass.Groups["name"].Value}({parameters})";
    }

    [GeneratedRegex(@"public sealed class (?<name>\w+)\((?<parameters>.*)\) : IClassFixture<(?<fixture>\w+)>")]
    private static partial Regex TestClass();
}
