using System.IO.Compression;
using System.Text;

namespace Armadillo.Testing.Tool.Tests;

public sealed partial class CommandTests
{
    [Fact]
    public async Task A_description_in_Latin_1_is_refused_with_its_name()
    {
        await File.WriteAllTextAsync(Spec, "{\n  \"program\": \"Zürich\"\n}", Encoding.Latin1);

        Assert.Contains("pair.json: the text is not valid UTF-8", (await RunAsync("up", Spec)).Error, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task Removing_a_topology_deletes_its_kept_directory()
    {
        var root = Directory.CreateDirectory(Path.Combine(_root, "kept")).FullName;
        var variables = new Dictionary<string, string> { ["ARMADILLO_ROOT_DIRECTORY"] = root, ["ARMADILLO_RETENTION"] = "Keep" };
        Assert.Equal(0, (await RunAsync(Start(ToolPath, variables, "up", Spec, "--detach"))).ExitCode);
        Assert.NotEmpty(Directory.GetDirectories(root));

        var removal = await RunAsync("rm");
        Assert.Equal(0, removal.ExitCode);
        Assert.EndsWith("Its directory is deleted.", removal.Output.Trim(), StringComparison.Ordinal);

        Assert.Empty(Directory.GetDirectories(root));
    }

    [Fact]
    public async Task Listing_topologies_deletes_no_foreign_file()
    {
        var list = Directory.CreateDirectory(Path.Combine(_root, $"armadillo.{Environment.UserName}")).FullName;
        await File.WriteAllTextAsync(Path.Combine(list, "8080.json"), """{ "Name": "mine" }""");
        await File.WriteAllTextAsync(Path.Combine(list, "notes.json"), "null");

        var result = await RunAsync(Start(ToolPath, new Dictionary<string, string> { ["XDG_RUNTIME_DIR"] = _root }, "ps"));

        Assert.Equal((0, ""), (result.ExitCode, result.Error));
        Assert.Equal(2, Directory.GetFiles(list).Length);
    }

    [Fact]
    public async Task Opening_a_bundle_deletes_only_the_old_ones_that_it_has_unpacked()
    {
        var temporary = Directory.CreateDirectory(Path.Combine(_root, "temporary"));
        var bundle = Path.Combine(_root, "a.failure.zip");
        await ZipFile.CreateFromDirectoryAsync(temporary.FullName, bundle);
        var unpacked = await OpenAsync();
        string[] names = ["armadillo-open-issues", "armadillo-open-1-01234567"];
        var foreign = names.Select(name => temporary.CreateSubdirectory(name).FullName).ToList();
        File.SetLastWriteTimeUtc(Path.Combine(unpacked, ".owner"), DateTime.UnixEpoch);
        foreign.ForEach(directory => Directory.SetLastWriteTimeUtc(directory, DateTime.UnixEpoch));

        var recent = await OpenAsync();
        await OpenAsync();

        Assert.False(Directory.Exists(unpacked));
        Assert.All([recent, .. foreign], directory => Assert.True(Directory.Exists(directory), directory));

        // Without PATH, it finds no browser.
        async Task<string> OpenAsync()
        {
            var variables = new Dictionary<string, string> { ["TMPDIR"] = temporary.FullName, ["PATH"] = "" };
            var result = await RunAsync(Start(ToolPath, variables, "open", bundle));
            return Path.GetDirectoryName(new Uri(result.Output.Trim()).LocalPath)!;
        }
    }
}
