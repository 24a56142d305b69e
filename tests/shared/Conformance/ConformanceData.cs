using System.Text.Json.Nodes;
using Xunit.Abstractions;

namespace Armadillo.Conformance;

/// <summary>Reads the recordings of other projects' software, which are kept outside this repository.</summary>
internal static class ConformanceData
{
    /// <summary>The environment variable that holds the absolute path of the folder with the recordings.</summary>
    public const string Variable = "CONFORMANCE_DATA";

    /// <summary>Whether the variable is set. The folder need not exist: a wrong path must fail the checks, not hide them.</summary>
    public static bool IsRequested => !string.IsNullOrEmpty(Folder);

    private static string? Folder => Environment.GetEnvironmentVariable(Variable);

    /// <summary>
    /// Whether the variable is set, and the folder has the optional file that the attribute of a test names. If not, the test is noted in
    /// the folder that the runner of <c>test.sh</c> names, which counts them.
    /// </summary>
    public static bool CanRun(ITestMethod test, IAttributeInfo attribute)
    {
        var optionalFile = attribute.GetNamedArgument<string?>(nameof(ConformanceFactAttribute.OptionalFile));
        if (IsRequested && (optionalFile is null || File.Exists(Path.Combine(Folder!, optionalFile))))
        {
            return true;
        }

        if (Environment.GetEnvironmentVariable("UNDISCOVERED_TESTS") is { Length: > 0 } notes)
        {
            Directory.CreateDirectory(Path.Combine(notes, $"{test.TestClass.Class.Name}.{test.Method.Name}"));
        }

        return false;
    }

    /// <summary>Returns the absolute path of a file or directory in the folder, and throws if it does not exist.</summary>
    public static string GetPath(string relativePath)
    {
        if (!IsRequested)
        {
            throw new InvalidOperationException(
                $"{Variable} is not set. Mark a test that reads '{relativePath}' with [ConformanceFact] or [ConformanceTheory].");
        }

        // Tests run in their output directory, so a relative path would not mean what its author intended.
        if (!Path.IsPathFullyQualified(Folder!))
        {
            throw new InvalidOperationException($"{Variable} must be an absolute path, but is '{Folder}'.");
        }

        var path = Path.GetFullPath(relativePath, Folder!);
        return Path.Exists(path)
            ? path
            : throw new FileNotFoundException($"'{path}' does not exist. Set {Variable} to a folder that contains it, or unset it.", path);
    }

    public static string ReadText(string relativePath) => File.ReadAllText(GetPath(relativePath));

    public static JsonNode ReadJson(string relativePath) => JsonNode.Parse(ReadText(relativePath))!;
}
