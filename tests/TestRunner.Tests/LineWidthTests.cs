using Armadillo.Testing.Commands;

namespace TestRunner.Tests;

/// <summary>Runs <c>scripts/check-line-width.sh</c> in a repository whose only commit has a file with a wide line.</summary>
[Needs("git")]
public sealed class LineWidthTests : IAsyncLifetime
{
    private readonly Shell _shell = new(Directory.CreateTempSubdirectory("line-width-").FullName);

    public async Task InitializeAsync()
    {
        await WriteAsync("Old.cs", new string('o', 200));
        await _shell.CheckAsync("git", "init", "--quiet");
        await _shell.CheckAsync("git", "add", ".");
        string[] author = ["-c", "user.name=test", "-c", "user.email=test@localhost", "-c", "commit.gpgSign=false"];
        await _shell.CheckAsync("git", [.. author, "commit", "--quiet", "--message", "Add a file"]);
    }

    public Task DisposeAsync()
    {
        Directory.Delete(_shell.Directory, recursive: true);
        return Task.CompletedTask;
    }

    [Fact]
    public async Task Old_files_stay_as_they_are_and_new_ones_may_use_140_columns()
    {
        await _shell.CheckAsync("git", "mv", "Old.cs", "Moved.cs");
        await WriteAsync("New.cs", $"\uFEFF{new string('ł', 140)}\r\n{new string('n', 140)}\r\n");
        await WriteAsync("notes.md", new string('m', 200));

        Assert.Equal(new CommandResult(0, ""), await CheckWidthAsync());
    }

    [Fact]
    public async Task A_wide_line_that_is_new_or_changed_is_named_whether_or_not_the_file_is_tracked()
    {
        await WriteAsync("Added.cs", $"short\n{new string('a', 141)}\n");
        await _shell.CheckAsync("git", "add", ".");
        await WriteAsync("Old.cs", new string('c', 200));
        await WriteAsync("Not tracked.cs", new string('u', 141));

        var result = await CheckWidthAsync();

        Assert.Equal(1, result.ExitCode);
        Assert.Equal(["Added.cs:2", "Not tracked.cs:1", "Old.cs:1"], result.Lines.Skip(1).Order(StringComparer.Ordinal));
    }

    private Task WriteAsync(string name, string text) => File.WriteAllTextAsync(Path.Combine(_shell.Directory, name), text);

    private Task<CommandResult> CheckWidthAsync() => _shell.RunAsync(Path.Combine(Checkout.Root, "scripts", "check-line-width.sh"), "HEAD");
}
