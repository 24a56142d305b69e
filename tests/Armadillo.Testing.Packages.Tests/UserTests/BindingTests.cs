using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using Xunit;

// The packages are compiled against their oldest dependencies. A member that a newer one lacks would fail only when it is first called.
public sealed class BindingTests
{
    [Fact]
    public void Every_type_loads_and_every_referenced_member_exists()
    {
        var paths = Directory.GetFiles(AppContext.BaseDirectory, "Armadillo.Testing.*.dll");

        Assert.NotEmpty(paths);
        Assert.All(paths, Bind);
    }

    private static void Bind(string path)
    {
        var assembly = Assembly.Load(AssemblyName.GetAssemblyName(path));
        Assert.NotEmpty(assembly.GetTypes());

        using var file = new PEReader(File.OpenRead(assembly.Location));
        var metadata = file.GetMetadataReader();
        foreach (var member in metadata.MemberReferences)
        {
            // A member of a generic type cannot be resolved without the type arguments of its caller.
            if (metadata.GetMemberReference(member).Parent.Kind == HandleKind.TypeReference)
            {
                Assert.NotNull(assembly.ManifestModule.ResolveMember(MetadataTokens.GetToken(member)));
            }
        }
    }
}
