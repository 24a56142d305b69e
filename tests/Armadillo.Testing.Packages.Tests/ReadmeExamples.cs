using System.Text.RegularExpressions;
using Armadillo.Testing.Commands;

namespace Armadillo.Testing.Packages.Tests;

/// <summary>Pastes the README's three fixtures and its PostgreSQL example into a project.</summary>
internal static partial class ReadmeExamples
{
    public static async Task PasteAsync(string directory, bool isNUnit)
    {
        var blocks = await ReadBlocksAsync();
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
        + TestClass().Replace(code, testClass => Declare(testClass, "[TopologyTests] public sealed"))
            .Replace("[Fact]", "[NUnit.Framework.Test]", StringComparison.Ordinal);

    /// <summary>Pastes the first test, with the attributes and the assertion of a framework of the template.</summary>
    public static async Task PasteFirstTestAsync(string directory, string framework)
    {
        var code = (await ReadBlocksAsync())[0];
        code = framework switch
        {
            "nunit" => Convert("[TopologyTests] public sealed", "[Test]")
                .Replace("await Assert.ThrowsAsync", "Assert.ThrowsAsync", StringComparison.Ordinal),
            "mstest" => Convert("[TopologyTests] public sealed partial", "[TestMethod]"),
            "tunit" => Convert("public sealed", "[Test]"),
            _ => code,
        };
        await File.WriteAllTextAsync(Path.Combine(directory, "ConflictTests.cs"), code);

        string Convert(string modifiers, string test) =>
            TestClass().Replace(code, testClass => Declare(testClass, modifiers)).Replace("[Fact]", test, StringComparison.Ordinal);
    }

    private static async Task<List<string>> ReadBlocksAsync()
    {
        var readme = await File.ReadAllTextAsync(Path.Combine(Checkout.Root, "README.md"));
        return [.. readme.Split("```csharp").Skip(1).Select(text => text.Split("```")[0])];
    }

    private static string Declare(Match testClass, string modifiers)
    {
        var fixture = testClass.Groups["fixture"].Value;
        var parameters = testClass.Groups["parameters"].Value;
        if (!parameters.Contains(fixture, StringComparison.Ordinal))
        {
            parameters = $"{fixture} fixture, {parameters}";
        }

        return $"{modifiers} class {testClass.Groups["name"].Value}({parameters})";
    }

    [GeneratedRegex(@"public sealed class (?<name>\w+)\((?<parameters>.*)\) : IClassFixture<(?<fixture>\w+)>")]
    private static partial Regex TestClass();
}
