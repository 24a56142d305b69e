using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.Applications;
using Armadillo.Testing.Workspaces;

namespace Armadillo.Testing.Tests.Applications;

public sealed class MovedTreeTests : IDisposable
{
    private const string Output = "Tests/bin/Debug/net11.0/";

    private readonly string _root = Directory.CreateTempSubdirectory("armadillo-tree-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void A_copy_of_the_tree_uses_its_own_files_although_the_original_exists()
    {
        var (built, copied) = (Create("built/Api"), Create("other job/Api"));

        Assert.Equal(copied, Move($"other job/{Output}").Locate(built));
    }

    [Theory]
    [InlineData("built/Tests/bin/Debug/net11.0/publish/")]
    [InlineData("a/b/c/d/")]
    public void A_copy_of_only_the_output_takes_no_unrelated_directory_for_the_project(string output)
    {
        var project = Create("built/Tests");

        Assert.Equal(project, Move(output).Locate(project));
    }

    [Fact]
    public async Task The_directories_of_static_files_follow_the_tree_and_a_missing_one_fails_the_start()
    {
        var (moved, lost) = (Create("moved/Api/wwwroot/"), $"{_root}/packages/static/");
        var manifest = new { ContentRoots = new[] { $"{_root}/built/Api/wwwroot/", lost }, Root = "kept" };
        await File.WriteAllTextAsync($"{_root}/Api.staticwebassets.runtime.json", JsonSerializer.Serialize(manifest));

        var assets = StaticAssetsManifest.FindOutdated($"{_root}/Api.dll", Move($"moved/{Output}"))!;
        var failure = await Assert.ThrowsAsync<DirectoryNotFoundException>(() => assets.WriteAsync(_root, CancellationToken.None));
        Assert.Contains($"static files of {lost}.", failure.Message, StringComparison.Ordinal);

        Directory.CreateDirectory(lost);
        await assets.WriteAsync(Create("instance"), CancellationToken.None);

        var written = JsonNode.Parse(await File.ReadAllTextAsync(StaticAssetsManifest.GetVariable($"{_root}/instance").Value))!;
        Assert.Equal((moved, "kept"), ($"{written["ContentRoots"]![0]}", $"{written["Root"]}"));
    }

    [Fact]
    public async Task A_tree_in_its_place_needs_no_correction()
    {
        var manifest = new { ContentRoots = new[] { Create("built/Api/wwwroot/") } };
        await File.WriteAllTextAsync($"{_root}/Api.staticwebassets.runtime.json", JsonSerializer.Serialize(manifest));

        Assert.Null(StaticAssetsManifest.FindOutdated($"{_root}/Api.dll", Move($"built/{Output}")));
    }

    private string Create(string directory) => Directory.CreateDirectory(Path.Combine(_root, directory)).FullName;

    private BuiltTree Move(string output) => new($"{_root}/built/{Output}", Create(output));
}
