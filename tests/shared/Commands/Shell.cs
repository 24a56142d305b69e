using System.Diagnostics;

namespace Armadillo.Testing.Commands;

/// <summary>Runs executables in a directory, as a user would from a shell.</summary>
/// <param name="Directory">The working directory.</param>
internal sealed record Shell(string Directory)
{
    /// <summary>Variables on top of those of the test process; <see langword="null"/> removes one.</summary>
    public IReadOnlyDictionary<string, string?> Variables { get; init; } = new Dictionary<string, string?>();

    public async Task<CommandResult> RunAsync(string executable, params IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(executable, arguments)
        {
            WorkingDirectory = Directory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in Variables)
        {
            if (value is null)
            {
                start.Environment.Remove(name);
            }
            else
            {
                start.Environment[name] = value;
            }
        }

        using var process = Process.Start(start)!;
        var texts = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        return new CommandResult(process.ExitCode, texts[0] + texts[1]);
    }

    /// <summary>Runs an executable that must succeed, and returns its output.</summary>
    public async Task<string> CheckAsync(string executable, params IReadOnlyList<string> arguments)
    {
        var (exitCode, output) = await RunAsync(executable, arguments);
        Assert.True(exitCode == 0, $"{executable} {string.Join(' ', arguments)} ended with exit code {exitCode}:\n{output}");
        return output;
    }
}

/// <param name="ExitCode">The exit code.</param>
/// <param name="Output">The standard output, followed by the standard error.</param>
internal sealed record CommandResult(int ExitCode, string Output)
{
    public string[] Lines => Output.TrimEnd().Split('\n');
}
