using System.Text.RegularExpressions;
using Armadillo.Testing.Commands;

namespace Armadillo.Testing.Packages.Tests;

/// <summary>Follows docs/sweeps/tutorial.md in an empty directory, with nothing but the commands and files of that page.</summary>
[Collection(nameof(Installation))]
public sealed partial class TutorialTests(Installation installation)
{
    private static readonly string[] _testCommand = ["test", "Shop.Tests"];

    [Fact]
    [Needs("postgres")]
    public async Task The_tutorial_prints_its_message_and_passes_after_its_fix()
    {
        var shell = installation.CreateShell("Tutorial");
        var page = await File.ReadAllTextAsync(Path.Combine(Checkout.Root, "docs", "tutorial.md"));
        foreach (Match step in Step().Matches(page))
        {
            var code = step.Groups["code"].Value;
            switch (step.Groups["language"].Value)
            {
                case "sh":
                    await shell.CheckAsync("sh", "-ec", OwnPackage().Replace(code, $"$0 --version {installation.Version}"));
                    break;
                case "xml":
                    var project = await File.ReadAllTextAsync(GetPath(shell, step));
                    project = project.Replace("</Project>", $"{code}</Project>", StringComparison.Ordinal);
                    await File.WriteAllTextAsync(GetPath(shell, step), project);
                    break;
                case "text":
                    await AssertFailsWithAsync(shell, code);
                    break;
                default:
                    await File.WriteAllTextAsync(GetPath(shell, step), code);
                    break;
            }
        }

        Assert.Contains("```text", page, StringComparison.Ordinal);
        NewProjectTests.AssertPassed(1, await shell.CheckAsync("dotnet", _testCommand));
    }

    /// <summary>Returns the file that the text before a block names last.</summary>
    private static string GetPath(Shell shell, Match step) =>
        Path.Combine(shell.Directory, FileName().Matches(step.Groups["text"].Value)[^1].Value);

    private static async Task AssertFailsWithAsync(Shell shell, string message)
    {
        var (exitCode, output) = await shell.RunAsync("dotnet", _testCommand);

        Assert.NotEqual(0, exitCode);
        var missing = message.Split('\n').Where(line => !output.Contains(line.Trim(), StringComparison.Ordinal)).ToList();
        Assert.True(missing.Count == 0, $"The output lacks these lines:\n{string.Join('\n', missing)}\n\n{output}");
    }

    [GeneratedRegex(@"\G(?<text>.*?)```(?<language>\w+)\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Step();

    [GeneratedRegex(@"(?<=`)Shop[\w.]*/[\w.]+(?=`)")]
    private static partial Regex FileName();

    [GeneratedRegex(@"package Armadillo\.[\w.]+")]
    private static partial Regex OwnPackage();
}
