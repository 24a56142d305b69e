using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Documentation.Tests;

/// <summary>The README or a page of the docs.</summary>
/// <param name="Name">Its path in the repository.</param>
/// <param name="Text">Its Markdown.</param>
internal sealed partial record Page(string Name, string Text)
{
    public static string Repository => Path.GetFullPath(Path.Combine(GetThisFilePath(), "..", "..", ".."));

    /// <summary>The folder <c>docs/site</c> has the settings of DocFX, and no pages.</summary>
    public static IEnumerable<string> AllNames => Directory.GetFiles(Path.Combine(Repository, "docs"), "*.md", SearchOption.AllDirectories)
        .Select(GetName).Where(name => !name.StartsWith("docs/site/", StringComparison.Ordinal)).Append("README.md");

    public static IEnumerable<string> KitNames =>
    [
        "docs/servers/postgres.md", "docs/servers/mariadb.md", "docs/servers/mongodb.md", "docs/servers/rabbitmq.md",
        "docs/servers/redis.md",
    ];

    public IEnumerable<CodeBlock> Blocks => CSharpBlock().Matches(Text).Select(match => new CodeBlock(
        $"{Name}, line {Text.AsSpan(0, match.Groups["code"].Index).Count('\n')}",
        match.Groups["code"].Value,
        IsExempt: match.Groups["exemption"].Success));

    /// <summary>What can be the name of a package: a word in backticks, or the argument of <c>dotnet add package</c>.</summary>
    public IEnumerable<string> PackageNames => PackageName().Matches(CSharpBlock().Replace(Text, "")).Select(name => name.Value);

    /// <summary>The links to other pages of the docs whose text is one name in backticks.</summary>
    public IEnumerable<(string Name, string Page)> CodeLinks => CodeLink().Matches(Text)
        .Select(link => (link.Groups["name"].Value, GetName(Path.Combine(Repository, Name, "..", link.Groups["page"].Value))));

    public static Page Read(string name) => new(name, File.ReadAllText(Path.Combine(Repository, name)));

    private static string GetName(string path) => Path.GetRelativePath(Repository, path).Replace(Path.DirectorySeparatorChar, '/');

    private static string GetThisFilePath([CallerFilePath] string path = "") => path;

    [GeneratedRegex(@"(?<exemption><!-- not run: \w[^\n]* -->\n+ *)?```(?:csharp|cs|c#)\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex CSharpBlock();

    [GeneratedRegex(@"(?<=`)[\w.]+(?=`)|(?<=dotnet add package )[\w.]+")]
    private static partial Regex PackageName();

    [GeneratedRegex(@"\[`(?<name>\w+)`\]\((?<page>[a-z./-]+\.md)[#)]")]
    private static partial Regex CodeLink();
}

/// <summary>A C# example.</summary>
/// <param name="Location">Its page and line.</param>
/// <param name="Code">Its text.</param>
/// <param name="IsExempt">Whether a comment before it says why it is not run.</param>
internal sealed record CodeBlock(string Location, string Code, bool IsExempt);
