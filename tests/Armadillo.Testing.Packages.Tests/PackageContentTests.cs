using System.IO.Compression;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Runtime.InteropServices;
using System.Xml.Linq;

namespace Armadillo.Testing.Packages.Tests;

[Collection(nameof(Installation))]
public sealed class PackageContentTests(Installation installation)
{
    /// <summary>A missing assembly would otherwise show only when a command first needs it.</summary>
    [Fact]
    public void The_tool_contains_every_assembly_that_its_assemblies_reference()
    {
        using var package = ZipFile.OpenRead(installation.GetPackagePath(Installation.ToolPackage));
        var assemblies = package.Entries.Where(entry => Path.GetDirectoryName(entry.FullName) == "tools/net11.0/any")
            .Where(entry => Path.GetExtension(entry.Name) == ".dll").ToList();
        var available = assemblies.Select(entry => entry.Name).Concat(Directory.GetFiles(RuntimeEnvironment.GetRuntimeDirectory()))
            .Select(Path.GetFileNameWithoutExtension).ToHashSet();

        Assert.Contains("Armadillo.Testing.Postgres", available);
        Assert.Empty(
            from assembly in assemblies
            from reference in ReadReferences(assembly)
            where !available.Contains(reference)
            select $"{assembly.Name} needs {reference}");
    }

    [Fact]
    public void A_package_has_its_assembly_twice_portable_and_compiled_for_the_platform_that_packs_it()
    {
        const string Assembly = "lib/net11.0/Armadillo.Testing.Redis.dll";
        using var package = ZipFile.OpenRead(installation.GetPackagePath("Armadillo.Testing.Redis"));

        Assert.False(HasNativeCode(package.GetEntry(Assembly)!));
        var compiled = package.Entries.Where(entry => entry.FullName.StartsWith("runtimes/", StringComparison.Ordinal)).ToList();
        Assert.Equal(installation.HasCompiler ? 1 : 0, compiled.Count);
        Assert.All(compiled, entry => Assert.EndsWith(Assembly, entry.FullName, StringComparison.Ordinal));
        Assert.All(compiled, entry => Assert.True(HasNativeCode(entry)));
    }

    /// <summary>No version of them, including a future one, can then conflict with that of a project.</summary>
    [Fact]
    public void The_package_for_containers_has_no_library_as_a_dependency()
    {
        using var package = ZipFile.OpenRead(installation.GetPackagePath(NewProjects.Containers));
        using var manifest = package.GetEntry($"{NewProjects.Containers}.nuspec")!.Open();

        var dependencies = XDocument.Load(manifest).Descendants().Where(element => element.Name.LocalName == "dependency");

        Assert.Equal(["Armadillo.Testing"], dependencies.Select(dependency => (string?)dependency.Attribute("id")));
    }

    [Theory]
    [InlineData("Armadillo.Testing")]
    [InlineData("Armadillo.FailurePoints")]
    public void An_assembly_stays_out_of_coverage_reports_and_still_names_its_symbols(string name)
    {
        using var package = ZipFile.OpenRead(installation.GetPackagePath(name));
        using var file = Open(package.Entries.First(entry => entry.Name == $"{name}.dll" && entry.FullName[..4] == "lib/"));
        var metadata = file.GetMetadataReader();

        var attributes = metadata.GetAssemblyDefinition().GetCustomAttributes()
            .Select(handle => metadata.GetCustomAttribute(handle).Constructor).Where(handle => handle.Kind == HandleKind.MemberReference)
            .Select(handle => metadata.GetMemberReference((MemberReferenceHandle)handle).Parent)
            .Select(type => metadata.GetString(metadata.GetTypeReference((TypeReferenceHandle)type).Name));

        Assert.Contains("ExcludeFromCodeCoverageAttribute", attributes);
        Assert.Contains(file.ReadDebugDirectory(), entry => entry.Type == DebugDirectoryEntryType.CodeView);
    }

    [Fact]
    public void The_page_of_a_package_has_no_relative_link_which_a_feed_could_not_follow()
    {
        using var package = ZipFile.OpenRead(installation.GetPackagePath("Armadillo.Testing.Redis"));
        using var reader = new StreamReader(package.GetEntry("README.md")!.Open());

        var page = reader.ReadToEnd();

        Assert.Contains("dotnet new armadillo-tests", page, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"\]\((?!https://)", page);
    }

    [Theory]
    [InlineData("Armadillo.Testing.Redis")]
    [InlineData("Armadillo.Testing.Templates")]
    public void A_package_names_its_icon_and_contains_it(string name)
    {
        using var package = ZipFile.OpenRead(installation.GetPackagePath(name));
        using var manifest = new StreamReader(package.GetEntry($"{name}.nuspec")!.Open());

        Assert.Contains("<icon>icon.png</icon>", manifest.ReadToEnd(), StringComparison.Ordinal);
        Assert.NotNull(package.GetEntry("icon.png"));
    }

    private static List<string> ReadReferences(ZipArchiveEntry assembly)
    {
        using var file = Open(assembly);
        var metadata = file.GetMetadataReader();
        return [.. metadata.AssemblyReferences.Select(handle => metadata.GetString(metadata.GetAssemblyReference(handle).Name))];
    }

    private static bool HasNativeCode(ZipArchiveEntry assembly)
    {
        using var file = Open(assembly);
        return file.PEHeaders.CorHeader!.ManagedNativeHeaderDirectory.Size > 0;
    }

    private static PEReader Open(ZipArchiveEntry assembly)
    {
        using var stream = assembly.Open();
        var content = new MemoryStream();
        stream.CopyTo(content);
        content.Position = 0;
        return new PEReader(content);
    }
}
