using System.Formats.Tar;
using System.Text;
using Armadillo.Testing.Containers.Images;

namespace Armadillo.Testing.Containers.Tests.Images;

public sealed class BuildContextTests
{
    [Theory]
    [InlineData("bin", "bin/server.dll", true)]
    [InlineData("bin", "src/bin/server.dll", false)]
    [InlineData("**/bin", "src/a/bin/server.dll", true)]
    [InlineData("**/bin", "bin", true)]
    [InlineData("*.log", "a.log", true)]
    [InlineData("*.log", "a/b.log", false)]
    [InlineData("/a?c/", "abc/x", true)]
    [InlineData("a.c", "abc", false)]
    [InlineData("docs\n!docs/keep.md", "docs/keep.md", false)]
    [InlineData("docs\n!docs/keep.md", "docs/drop.md", true)]
    [InlineData("# docs\n\n", "# docs", false)]
    public void Files_are_ignored_by_the_rules_of_dockerignore(string rules, string name, bool isIgnored) =>
        Assert.Equal(isIgnored, BuildContext.IsIgnored(BuildContext.ParseRules(rules.Split('\n')), name));

    [Theory]
    [InlineData("latin1", "bin\nSchlüssel")]
    [InlineData("utf-16", "secrets")]
    public async Task Rules_in_another_encoding_are_refused(string encoding, string rules)
    {
        var root = Directory.CreateTempSubdirectory("context-");
        await File.WriteAllBytesAsync(Path.Combine(root.FullName, ".dockerignore"), Encoding.GetEncoding(encoding).GetBytes(rules));

        var refusal = await Record.ExceptionAsync(async () =>
            await (await BuildContext.PackAsync(new ImageBuild(root.FullName), CancellationToken.None)).DisposeAsync());

        root.Delete(recursive: true);
        Assert.Contains(".dockerignore: the text is not valid UTF-8", refusal?.Message, StringComparison.Ordinal);
    }

    /// <summary>Several Dockerfiles may share a directory.</summary>
    [Theory]
    [InlineData("api/Dockerfile", ".dockerignore api/Dockerfile api/Dockerfile.dockerignore api/a.cs")]
    [InlineData("web/Dockerfile", ".dockerignore api/Dockerfile api/Dockerfile.dockerignore web/Dockerfile web/w.js")]
    public async Task A_Dockerfile_can_have_rules_of_its_own(string dockerfile, string files)
    {
        var root = Directory.CreateTempSubdirectory("context-");
        foreach (var (file, text) in new Dictionary<string, string>
        {
            [".dockerignore"] = "**/*.cs",
            ["api/Dockerfile.dockerignore"] = "web",
            ["api/Dockerfile"] = "",
            ["api/a.cs"] = "",
            ["web/Dockerfile"] = "",
            ["web/w.js"] = "",
        })
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(root.FullName, file))!);
            await File.WriteAllTextAsync(Path.Combine(root.FullName, file), text);
        }

        await using var archive =
            new TarReader(await BuildContext.PackAsync(new ImageBuild(root.FullName) { Dockerfile = dockerfile }, CancellationToken.None));
        var names = new List<string>();
        while (await archive.GetNextEntryAsync() is { } entry)
        {
            names.Add(entry.Name);
        }

        Assert.Equal(files, string.Join(' ', names.Where(
            name => Path.HasExtension(name) || name.EndsWith("Dockerfile", StringComparison.Ordinal)).Order(StringComparer.Ordinal)));
        root.Delete(recursive: true);
    }

    [Theory]
    [InlineData("redis", "redis", "latest", "https://index.docker.io/v1/")]
    [InlineData("arangodb:3.12", "arangodb", "3.12", "https://index.docker.io/v1/")]
    [InlineData("127.0.0.1:5000/team/redis", "127.0.0.1:5000/team/redis", "latest", "127.0.0.1:5000")]
    [InlineData("ghcr.io/team/redis:7", "ghcr.io/team/redis", "7", "ghcr.io")]
    [InlineData("redis@sha256:0123", "redis@sha256:0123", "", "https://index.docker.io/v1/")]
    public void An_image_name_is_split_into_registry_name_and_tag(string image, string name, string tag, string registry)
    {
        var reference = ImageReference.Parse(image);

        Assert.Equal((name, tag, registry), (reference.Name, reference.Tag, reference.Registry));
    }
}
