using System.Text.RegularExpressions;
using Armadillo.Testing.Commands;

namespace Armadillo.Testing.Packages.Tests;

/// <summary>Follows each tutorial in an empty directory, with nothing but the commands and files of its page.</summary>
[Collection(nameof(Installation))]
public sealed partial class TutorialTests(Installation installation)
{
    /// <summary>The package that only the tutorial of sweeps uses.</summary>
    public const string WebPackage = "Armadillo.Testing.AspNetCore";

    [Fact]
    public Task The_first_tutorial_breaks_a_cluster_and_prints_what_its_page_shows() => FollowAsync("start/first-cluster.md");

    [Fact]
    [Needs("postgres")]
    public Task The_tutorial_of_sweeps_prints_its_message_and_passes_after_its_fix() => FollowAsync("sweeps/tutorial.md");

    /// <summary>Returns the file that the text before a block names last.</summary>
    private static string GetPath(Shell shell, Match step) =>
        Path.Combine(shell.Directory, FileName().Matches(step.Groups["text"].Value)[^1].Value);

    [GeneratedRegex(@"\G(?<text>.*?)```(?<language>\w+)\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Step();

    [GeneratedRegex(@"(?<=`)Shop[\w.]*/[\w./]+(?=`)")]
    private static partial Regex FileName();

    [GeneratedRegex(@"package Armadillo\.[\w.]+")]
    private static partial Regex OwnPackage();

    private async Task FollowAsync(string page)
    {
        var shell = installation.CreateShell(Path.GetFileNameWithoutExtension(page));
        CommandResult? lastRun = null;
        foreach (Match step in Step().Matches(await File.ReadAllTextAsync(Path.Combine(Checkout.Root, "docs", page))))
        {
            var code = step.Groups["code"].Value;
            switch (step.Groups["language"].Value)
            {
                case "sh" when code.StartsWith("dotnet test", StringComparison.Ordinal):
                    lastRun = await shell.RunAsync("sh", "-ec", code);
                    break;
                case "sh":
                    await shell.CheckAsync("sh", "-ec", OwnPackage().Replace(code, $"$0 --version {installation.Version}"));
                    break;
                case "xml":
                    var project = await File.ReadAllTextAsync(GetPath(shell, step));
                    project = project.Replace("</Project>", $"{code}</Project>", StringComparison.Ordinal);
                    await File.WriteAllTextAsync(GetPath(shell, step), project);
                    break;
                case "text":
                    Assert.NotNull(lastRun);
                    ShownOutput.AssertIsPartOf(lastRun.Output, code);
                    Assert.Equal(code.Contains("Passed", StringComparison.Ordinal), lastRun.ExitCode == 0);
                    break;
                default:
                    Directory.CreateDirectory(Path.GetDirectoryName(GetPath(shell, step))!);
                    await File.WriteAllTextAsync(GetPath(shell, step), code);
                    break;
            }
        }

        Assert.Equal(0, lastRun?.ExitCode);
    }
}
