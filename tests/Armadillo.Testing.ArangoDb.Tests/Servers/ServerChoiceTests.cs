using System.Runtime.InteropServices;
using Armadillo.Testing.ArangoDb.Programs;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Servers;

public sealed class ServerChoiceTests : IAsyncLifetime
{
    private readonly Lab _lab = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Fact]
    public async Task Arangod_in_the_spec_takes_precedence()
    {
        var program = InstalledArangod.Create(Path.Combine(_lab.Root, "chosen"), "3.12.5").Program;
        using var plan = await _lab.PlanAsync(Lab.SingleServer with { Arangod = Arangod.FromPath(program) });

        Assert.Equal(program, plan.Instances[0].Program);
        Assert.Equal($"arangod at {program}", plan.Spec.ServerDescription);
    }

    [Fact]
    public void The_variable_takes_precedence_over_PATH()
    {
        var variable = CreateProgram("from-variable");
        _ = CreateProgram("arangod");

        Assert.Equal(variable, ArangodLocator.Find(variable, _lab.Root).Program);
        Assert.Equal(Path.Combine(_lab.Root, "arangod"), ArangodLocator.Find("", $"/no/such/directory:{_lab.Root}").Program);
        Assert.Equal(Path.Combine(_lab.Root, "arangod"), ArangodLocator.Find(null, _lab.Root).Program);
    }

    [Fact]
    public void The_emulator_runs_only_when_it_is_asked_for_by_name()
    {
        Assert.True(ArangodLocator.Find("emulator", searchPath: null).IsEmulator);
        Assert.StartsWith("the arangod emulator", Arangod.Emulator().ToString(), StringComparison.Ordinal);
        Assert.False(ArangodLocator.Find(CreateProgram("arangod"), searchPath: null).IsEmulator);
        Assert.False(ArangodLocator.Find(null, "/no/such/directory").IsEmulator);
    }

    [Theory]
    [InlineData("http://root:pa#ss@db.example:8529")]
    [InlineData("https://root:12/hunter2@db.example:8529")]
    [InlineData("https://root:12#hunter2@db.example:8529")]
    [InlineData("https//://root:hunter2@db.example")]
    public void An_address_that_cannot_be_read_is_not_shown(string address)
    {
        var message = Assert.Throws<ArangodNotFoundException>(() => ArangodLocator.Find(address, searchPath: null)).Message;

        Assert.Contains("%23 for #", message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", message, StringComparison.Ordinal);
        Assert.DoesNotContain("pa#ss", message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_docker_prefix_selects_an_image()
    {
        var server = ArangodLocator.Find("docker:arangodb:3.12", searchPath: null);

        Assert.Equal(("arangodb:3.12", "arangod in arangodb:3.12", false), (server.Image, server.Description, server.IsEmulator));
    }

    [Fact]
    public void An_invalid_variable_is_reported_without_falling_back_to_PATH()
    {
        _ = CreateProgram("arangod");

        foreach (var value in new[] { Path.Combine(_lab.Root, "nothing"), _lab.Root })
        {
            var message = Assert.Throws<ArangodNotFoundException>(() => ArangodLocator.Find(value, _lab.Root)).Message;
            Assert.Contains($"The variable ARMADILLO_ARANGOD is '{value}'", message, StringComparison.Ordinal);
            Assert.Contains("the word emulator", message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_missing_program_is_reported_with_all_instances_that_need_it()
    {
        foreach (var path in new[] { Path.Combine(_lab.Root, "nothing"), _lab.Root })
        {
            var problem = Assert.Single((await Assert.ThrowsAsync<SpecException>(() => _lab.PlanAsync(Lab.Agency with { Arangod = Arangod.FromPath(path) }))).Problems);
            Assert.Equal($"The program '{path}' of agent-1, agent-2, agent-3 was not found. Give the path of an existing file, or a name that is on PATH.", problem);
        }
    }

    [Fact]
    public async Task A_file_that_is_not_executable_is_reported_with_a_solution()
    {
        var path = _lab.Write("plain", "text");

        var problem = Assert.Single((await Assert.ThrowsAsync<SpecException>(() => _lab.PlanAsync(Lab.SingleServer with { Arangod = Arangod.FromPath(path) }))).Problems);

        Assert.Equal($"The program '{path}' of single-1 is not executable. Give another file, or make it executable with chmod +x.", problem);
        Assert.Empty(Directory.EnumerateDirectories(_lab.Root));
    }

    [Fact]
    public void FindBelow_returns_null_without_an_emulator()
    {
        Assert.Null(EmulatorLocator.FindBelow(_lab.Root));
        Assert.NotNull(EmulatorLocator.FindBelow(AppContext.BaseDirectory));
    }

    [Fact]
    public void An_emulator_that_was_not_compiled_for_this_platform_is_started_by_dotnet()
    {
        var directory = Directory.CreateDirectory(Path.Combine(_lab.Root, "arangod-emulator")).FullName;
        File.WriteAllText(Path.Combine(directory, "arangod-emulator.dll"), "");

        var server = EmulatorLocator.FindBelow(_lab.Root)!;

        Assert.Equal("dotnet", Path.GetFileName(server.Program));
        Assert.Equal([Path.Combine(directory, "arangod-emulator.dll")], server.LeadingArguments);
        Assert.True(server.IsEmulator);
    }

    [Fact]
    public void An_emulator_compiled_for_this_platform_is_preferred_and_named_in_reports()
    {
        Assert.True(OperatingSystem.IsLinux());
        var platform = $"linux-{RuntimeInformation.OSArchitecture.ToString().ToLowerInvariant()}";
        Directory.CreateDirectory(Path.Combine(_lab.Root, "arangod-emulator", platform));
        File.WriteAllText(Path.Combine(_lab.Root, "arangod-emulator", "arangod-emulator.dll"), "");
        Assert.Equal("the arangod emulator", EmulatorLocator.FindBelow(_lab.Root)!.Description);

        var native = CreateProgram(Path.Combine("arangod-emulator", platform, "arangod-emulator"));

        var server = EmulatorLocator.FindBelow(_lab.Root)!;
        Assert.Equal((native, "the arangod emulator (native)", true), (server.Program, server.Description, server.IsEmulator));
        Assert.Empty(server.LeadingArguments);
    }

    private string CreateProgram(string name)
    {
        var path = _lab.Write(name, "#!/bin/sh\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return path;
    }
}
