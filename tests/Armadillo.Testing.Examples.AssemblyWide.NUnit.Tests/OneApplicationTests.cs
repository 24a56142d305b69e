using Armadillo.Testing.NotesProgram;
using Examples.AssemblyWide;
using NUnit.Framework;

[assembly: AssemblyWideFixture(typeof(Notebook))]
[assembly: Parallelizable(ParallelScope.Fixtures)]

namespace Examples.AssemblyWide;

public sealed class Notebook()
    : WebFixture<Notes>(new SingleServerSpec { Name = "Notes", Arangod = Arangod.Emulator(), Authentication = false });

public abstract class OneApplicationTests(Notebook notebook)
{
    [Test]
    public async Task Each_class_gets_the_application_of_the_assembly_at_its_baseline()
    {
        using var client = notebook.CreateClient();

        Assert.That(notebook, Is.SameAs(AssemblyWideFixture.Get<Notebook>()));
        Assert.That(await client.GetStringAsync("/notes"), Is.EqualTo("startup"));
        (await client.PostAsync("/notes/another", null)).EnsureSuccessStatusCode();
    }
}

[TopologyTests]
public sealed class FirstClass(Notebook notebook) : OneApplicationTests(notebook);

[TopologyTests]
public sealed class SecondClass(Notebook notebook) : OneApplicationTests(notebook);
