using Armadillo.Testing.ArangoDb.Templates;

namespace Armadillo.Testing.ArangoDb.Tests.Templates;

public sealed class DataTemplateTests() : TestsInDirectory("armadillo-template-")
{
    [Fact]
    public async Task A_server_gets_a_copy_of_what_links_lead_to()
    {
        var (template, elsewhere, data) = (Path.Combine(Root, "template"), Path.Combine(Root, "elsewhere"), Path.Combine(Root, "data"));
        Directory.CreateDirectory(template);
        Directory.CreateDirectory(elsewhere);
        await File.WriteAllTextAsync(Path.Combine(elsewhere, "LOCK"), "saved");
        File.CreateSymbolicLink(Path.Combine(template, "LOCK"), Path.Combine(elsewhere, "LOCK"));
        Directory.CreateSymbolicLink(Path.Combine(template, "engine"), elsewhere);

        await DataTemplate.CopyAsync(template, data, CancellationToken.None);

        Assert.Equal("saved", await File.ReadAllTextAsync(Path.Combine(data, "engine", "LOCK")));
        await File.WriteAllTextAsync(Path.Combine(data, "LOCK"), "changed");
        await File.WriteAllTextAsync(Path.Combine(data, "engine", "LOCK"), "changed");

        Assert.Equal("saved", await File.ReadAllTextAsync(Path.Combine(elsewhere, "LOCK")));
    }
}
