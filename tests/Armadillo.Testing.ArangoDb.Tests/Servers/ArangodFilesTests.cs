using Armadillo.Testing.ArangoDb.Programs;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Servers;

/// <summary>Where the files of an arangod lie in packages, archives and build trees.</summary>
public sealed class ArangodFilesTests() : TestsInDirectory("armadillo-files-")
{
    [Fact]
    public void An_installation_is_found_also_through_a_link_to_its_program()
    {
        var program = InstalledArangod.Create(Root, "3.12.5").Program;
        var link = Path.Combine(Root, "link");
        File.CreateSymbolicLink(link, program);

        var expected = new ArangodFiles(Path.Combine(Root, "usr", "share", "arangodb3", "js"), null, null);
        Assert.Equal(expected, ArangodFiles.Find(Arangod.FromPath(program)));
        Assert.Equal(expected, ArangodFiles.Find(Arangod.FromPath(link)));
    }

    [Theory]
    [InlineData("build/bin")]
    [InlineData("build-presets/enterprise/bin")]
    public void A_build_tree_takes_its_files_from_the_source(string directory)
    {
        foreach (var path in new[] { "js/server", "js/common", "enterprise/js", "3rdParty/V8/v12/third_party/icu/common", directory })
        {
            Directory.CreateDirectory(Path.Combine(Root, path));
        }

        File.WriteAllText(Path.Combine(Root, "3rdParty/V8/v12/third_party/icu/common/icudtl.dat"), "");
        var program = Path.Combine(Root, directory, "arangod");
        File.WriteAllText(program, "");

        Assert.Equal(
            new ArangodFiles(
                Path.Combine(Root, "js"),
                Path.Combine(Root, "enterprise/js"),
                Path.Combine(Root, "3rdParty/V8/v12/third_party/icu/common")),
            ArangodFiles.Find(Arangod.FromPath(program)));

        File.WriteAllText(Path.Combine(Root, directory, "icudtl.dat"), "");
        Assert.Null(ArangodFiles.Find(Arangod.FromPath(program)).IcuDirectory);
    }

    [Fact]
    public async Task A_build_tree_without_the_legacy_ICU_data_gets_that_of_the_source()
    {
        var executable = InstalledArangod.Create(Path.Combine(Root, "build"), "3.12.5");
        foreach (var path in new[] { "js/server", "js/common", "3rdParty/icu-legacy" })
        {
            Directory.CreateDirectory(Path.Combine(Root, path));
        }

        File.WriteAllText(Path.Combine(Root, "3rdParty/icu-legacy/icudtl_legacy.dat"), "");
        await using var lab = new Lab();
        using var plan = await lab.PlanAsync(new SingleServerSpec { Arangod = executable });

        Assert.Equal(Path.Combine(Root, "3rdParty/icu-legacy/"), plan.Instances[0].Environment["ICU_DATA_LEGACY"]);
        File.WriteAllText(Path.Combine(Root, "build/usr/sbin/icudtl_legacy.dat"), "");
        Assert.Null(ArangodFiles.Find(executable).LegacyIcuDirectory);
    }

    [Fact]
    public void An_image_has_its_files_where_packages_put_them() =>
        Assert.Equal("/usr/share/arangodb3/js", ArangodFiles.Find(Arangod.FromImage("arangodb:3.12")).JavaScriptDirectory);
}
