using Armadillo.Testing.ArangoDb.Programs;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Tests.Servers;

public sealed class ArangodQuestionsTests
{
    private const string Options = """{"a.none":{"component":[]},"a.missing":{},"a.agent":{"component":["agent"]}}""";

    private readonly ArangodQuestions _questions = new(Arangod.FromPath("arangod-3.12"));

    [Fact]
    public void The_options_are_asked_for_without_a_configuration_file() => Assert.Equal(
        ["--dump-options", "--configuration=none"],
        _questions.GetNext(StartupOptions.None, new Dictionary<string, string>(), [])[1].Arguments);

    [Fact]
    public void Only_an_option_of_the_library_for_other_roles_is_left_out()
    {
        var build = _questions.ReadBuild(StartupOptions.None, [new ProgramAnswer(0, "3.12.5", ""), new ProgramAnswer(0, Options, "")]);
        var options = StartupOptions.None.With("a.none", "1").With("a.missing", "1").With("a.agent", "1");

        Assert.Equal(["a.missing", "a.none"], build.Adapt(options, "dbserver").Names);
        Assert.Equal(options, build.Adapt(options, "dbserver", userOptions: options));
    }
}
