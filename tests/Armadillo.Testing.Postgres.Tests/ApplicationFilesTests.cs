using System.Text;
using Armadillo.Testing.Postgres.Applications;
using Armadillo.Testing.Postgres.Commands;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>An application runs from a copy of its folder, and nothing outside of that copy changes.</summary>
public sealed class ApplicationFilesTests : IDisposable
{
    private const string Original = "DATABASE_URL=mine\n";

    private static readonly Dictionary<string, string> _variables = new() { ["DATABASE_URL"] = "test" };

    private readonly string _root = Directory.CreateTempSubdirectory("application-files-").FullName;

    public ApplicationFilesTests()
    {
        Directory.CreateDirectory(Path.Combine(Outside, "uploads"));
        File.WriteAllText(Path.Combine(Outside, "uploads", "photo"), Original);
        File.WriteAllText(Path.Combine(Outside, ".env"), Original);
        Directory.CreateDirectory(Path.Combine(Source, "release"));
        Directory.CreateSymbolicLink(Path.Combine(Source, "storage"), Outside);
        Directory.CreateSymbolicLink(Path.Combine(Source, "current"), "release");
    }

    private string Source => Path.Combine(_root, "source");

    private string Outside => Path.Combine(_root, "outside");

    private ApplicationSpec Spec => new("shop", "true") { SourceDirectory = Source };

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData("storage/uploads")]
    [InlineData("storage/uploads/photo")]
    [InlineData("storage/")]
    [InlineData("../../outside/uploads")]
    [InlineData("ROOT/outside/uploads")]
    public async Task A_rebuild_leaves_a_kept_path_outside_of_the_copy_alone(string path)
    {
        var files = await CopyAsync(Spec with { KeptPaths = [path.Replace("ROOT", _root, StringComparison.Ordinal)] });

        await files.CopyKeptFilesAsync((await files.CopyAsync(CancellationToken.None))!, CancellationToken.None);

        Assert.Equal(Original, await File.ReadAllTextAsync(Path.Combine(Outside, "uploads", "photo")));
    }

    [Fact]
    public async Task A_kept_file_is_not_written_through_a_link_of_the_new_version()
    {
        var files = await CopyAsync(Spec with { KeptPaths = ["state"] });
        await File.WriteAllTextAsync(Path.Combine(files.CurrentCopy!, "state"), "kept");
        File.CreateSymbolicLink(Path.Combine(Source, "state"), Path.Combine(Outside, ".env"));

        await files.CopyKeptFilesAsync((await files.CopyAsync(CancellationToken.None))!, CancellationToken.None);

        Assert.Equal("kept", await File.ReadAllTextAsync(Path.Combine(files.CurrentCopy!, "state")));
        Assert.Equal(Original, await File.ReadAllTextAsync(Path.Combine(Outside, ".env")));
    }

    [Theory]
    [InlineData("storage")]
    [InlineData("../../outside")]
    public async Task Variables_are_not_written_to_a_file_outside_of_the_copy(string workingDirectory)
    {
        var files = await CopyAsync(Spec with { WorkingDirectory = workingDirectory });

        var refusal = await Assert.ThrowsAsync<SpecException>(() => files.WriteVariablesAsync(_variables, CancellationToken.None));

        Assert.Contains("outside of the copy", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(Original, await File.ReadAllTextAsync(Path.Combine(Outside, ".env")));
    }

    [Fact]
    public async Task Settings_in_UTF_16_keep_their_text()
    {
        const string Text = "# für Zürich\r\n\r\nA=\"ä\r\nö\"\r\nDATABASE_URL=zürich\r\n";
        await File.WriteAllTextAsync(Path.Combine(Source, "release", ".env"), Text, Encoding.Unicode);
        var files = await CopyAsync(Spec with { WorkingDirectory = "current" });

        await files.WriteVariablesAsync(_variables, CancellationToken.None);

        var written = await File.ReadAllTextAsync(Path.Combine(files.CurrentCopy!, "release", ".env"));
        Assert.Equal("# für Zürich\n\nA=\"ä\nö\"\nDATABASE_URL=\"test\"\n", written);
    }

    [Theory]
    [InlineData("latin1", "A=1\nCITY=Zürich\n")]
    [InlineData("utf-16", "A=1\n")]
    public async Task Settings_in_another_encoding_are_refused(string encoding, string text)
    {
        await File.WriteAllBytesAsync(Path.Combine(Source, ".env"), Encoding.GetEncoding(encoding).GetBytes(text));
        var files = await CopyAsync(Spec);

        var refusal = await Assert.ThrowsAsync<SpecException>(() => files.WriteVariablesAsync(_variables, CancellationToken.None));

        Assert.Contains($"{Path.Combine(Source, ".env")}: the text is not valid UTF-8", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    [NeedsNoServer]
    public void A_description_in_Latin_1_is_refused()
    {
        var path = Path.Combine(Source, "app.json");
        File.WriteAllText(path, "{\n  \"start\": [\"Zürich\"]\n}", Encoding.Latin1);
        var refusal = Assert.Throws<FormatException>(() => ApplicationFile.Read(path));
        Assert.StartsWith($"{path}: the text is not valid UTF-8", refusal.Message, StringComparison.Ordinal);
    }

    private async Task<ApplicationFiles> CopyAsync(ApplicationSpec spec)
    {
        var files = new ApplicationFiles(spec, Path.Combine(_root, "copies"));
        await files.CopyAsync(CancellationToken.None);
        return files;
    }
}
