using Armadillo.Testing.Kits;
using Armadillo.Testing.Plans;

namespace Armadillo.Testing.Tests.Plans;

[System.Runtime.Versioning.SupportedOSPlatform("linux")]
public sealed class ProgramAnswersTests : IAsyncLifetime
{
    private readonly TestServiceContainer _container = new();
    private TopologyPlan _plan = null!;

    private string CacheDirectory => Path.Combine(_container.Root, "answers");

    public async Task InitializeAsync() =>
        _plan = await _container.Starter.PlanAsync(new TopologySpec { Name = "asked", Instances = [new InstanceSpec { Name = "one", Role = "role", Program = "/bin/true" }] });

    public async Task DisposeAsync()
    {
        _plan.Dispose();
        await _container.DisposeAsync();
    }

    [Fact]
    public async Task Arguments_can_depend_on_what_the_program_answers_and_questions_on_earlier_answers()
    {
        var instance = new InstanceSpec
        {
            Name = "one",
            Role = "role",
            Program = "/bin/true",
            Questions = answers => answers.Count switch
            {
                0 => [new ProgramQuestion("/bin/sh", "-c", "echo $GREETING; echo oops >&2; exit 3") { Environment = new Dictionary<string, string> { ["GREETING"] = "hello" } }],
                1 => [new ProgramQuestion("/bin/echo", $"not {answers[0].Output.Trim()}")],
                _ => [],
            },
            Arguments = context => context.Answers.Select(answer => $"{answer.ExitCode} {answer.Output.Trim()} {answer.Errors.Trim()}"),
        };

        using var plan = await _container.Starter.PlanAsync(new TopologySpec { Name = "asking", Instances = [instance] });

        Assert.Equal(["3 hello oops", "0 not hello "], plan.Instances[0].Arguments);
    }

    [Fact]
    public async Task A_program_is_asked_once_until_its_file_changes()
    {
        var program = Path.Combine(_container.Root, "clock");
        File.Copy("/bin/date", program);

        var first = await AskAsync(program);
        Assert.Equal(first, await AskAsync(program));

        File.SetLastWriteTimeUtc(program, DateTime.UnixEpoch);
        Assert.NotEqual(first, await AskAsync(program));
    }

    [Fact]
    public async Task A_script_is_asked_each_time_because_it_may_start_another_program()
    {
        var program = Path.Combine(_container.Root, "script");
        await File.WriteAllTextAsync(program, "#!/bin/sh\nexec /bin/date \"$@\"\n");
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);

        Assert.NotEqual(await AskAsync(program), await AskAsync(program));
        Assert.False(Directory.Exists(CacheDirectory));
    }

    [Fact]
    public async Task A_damaged_or_unusable_cache_is_ignored()
    {
        var program = Path.Combine(_container.Root, "clock");
        File.Copy("/bin/date", program);
        var first = await AskAsync(program);
        await File.WriteAllTextAsync(Assert.Single(Directory.GetFiles(CacheDirectory)), "{");
        Assert.NotEqual(first, await AskAsync(program));

        Directory.Delete(CacheDirectory, recursive: true);
        await File.WriteAllTextAsync(CacheDirectory, "a file where the directory should be");
        Assert.NotEmpty(await AskAsync(program));
    }

    [Fact]
    public async Task Only_old_responses_are_deleted_from_the_cache()
    {
        await AskAsync("date");
        var response = Assert.Single(Directory.GetFiles(CacheDirectory));
        string[] names = [new('a', 64), new('b', 64), "saved.json"];
        var paths = names.Select(name => Path.Combine(CacheDirectory, name)).ToList();
        File.Copy(response, paths[0]);
        await File.WriteAllTextAsync(paths[1], "{}");
        File.Move(response, paths[2]);
        paths.ForEach(path => File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch));

        await AskAsync("date");

        Assert.Equal([false, true, true], paths.Select(File.Exists));
    }

    /// <summary>Asks as a new test process would.</summary>
    private async Task<string> AskAsync(string program)
    {
        var spec = new InstanceSpec { Name = "one", Role = "role", Program = program, Questions = answers => answers.Count == 0 ? [new ProgramQuestion(program, "+%s%N")] : [] };
        return Assert.Single(await new ProgramAnswers(_container.Services, CacheDirectory).AskAsync(spec, _plan.Instances[0].Allocation, CancellationToken.None)).Output;
    }
}
