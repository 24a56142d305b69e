using Armadillo.Testing.Applications;

namespace Armadillo.Testing.Tests.Applications;

public sealed class ApplicationOutputTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("outputs-").FullName;

    public ApplicationOutputTests()
    {
        Directory.CreateDirectory(GetPath("web"));
        Directory.CreateDirectory(GetPath("tests"));
        foreach (var name in new[] { "web.dll", "web.runtimeconfig.json", "domain.dll" })
        {
            File.WriteAllText(GetPath($"web/{name}"), name);
            File.Copy(GetPath($"web/{name}"), GetPath($"tests/{name}"));
            File.SetLastWriteTimeUtc(GetPath($"tests/{name}"), File.GetLastWriteTimeUtc(GetPath($"web/{name}")));
        }
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void An_application_runs_from_its_own_output() => Assert.Equal([GetPath("web/web.dll")], GetArguments());

    [Theory]
    [InlineData("web.dll")]
    [InlineData("domain.dll")]
    public void The_copy_beside_the_tests_runs_when_a_coverage_tool_has_changed_an_assembly(string name)
    {
        File.AppendAllText(GetPath($"tests/{name}"), "instrumented");

        Assert.Equal(["--additionalprobingpath", _root, GetPath("tests/web.dll")], GetArguments());
    }

    [Fact]
    public void The_copy_beside_the_tests_runs_when_the_tests_were_built_elsewhere()
    {
        Directory.Delete(GetPath("web"), recursive: true);

        Assert.Equal(GetPath("tests/web.dll"), GetArguments()[^1]);
    }

    private string GetPath(string name) => Path.Combine(_root, name);

    private IReadOnlyList<string> GetArguments() =>
        ApplicationOutput.GetArguments(GetPath("tests/web.dll"), [GetPath("web/web.dll"), GetPath("domain/domain.dll")], _root);
}
