using Armadillo.Testing.Configuration;
using Armadillo.Testing.Ownership;
using Armadillo.Testing.Tests.Baselines;
using Armadillo.Testing.Tests.Ownership;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Tests.Configuration;

public sealed class DefaultsLevelTests : IDisposable
{
    private readonly TestConfiguration _configuration = new();

    public void Dispose() => _configuration.Dispose();

    [Theory]
    [InlineData(null, null, null, 1)]
    [InlineData("1", null, null, 1)]
    [InlineData("2", null, null, 2)]
    [InlineData(null, "2", null, 2)]
    [InlineData(null, null, "2", 2)]
    [InlineData("2", "1", null, 1)]
    [InlineData("2", "2", "1", 1)]
    public void The_last_source_selects_the_level(string? project, string? file, string? variable, int level)
    {
        _configuration.ProjectLevel = project;
        if (file is not null)
        {
            _configuration.WithFile($$"""{ "Defaults": {{file}} }""");
        }

        if (variable is not null)
        {
            _configuration.WithVariable("ARMADILLO_DEFAULTS", variable);
        }

        Assert.Equal(level == 1 ? "FailFast, On, , False" : "FreshTopology, Off, 16, True", Describe());
    }

    [Fact]
    public void The_test_assembly_carries_the_level_of_its_project()
    {
        Assert.Equal("2", BuiltLevel.Find([typeof(Topology).Assembly, typeof(DefaultsLevelTests).Assembly]));
        Assert.Null(BuiltLevel.Find([typeof(Topology).Assembly]));
    }

    [Fact]
    public void A_setting_wins_over_a_level_from_a_later_source()
    {
        _configuration.WithFile("""{ "tests": { "afterCrash": "FailFast" } }""")
            .WithVariable("ARMADILLO_DEFAULTS", "2").WithVariable("ARMADILLO_TESTS__POOL_SIZE", "1");

        var values = Describe(services => services.Configure<TestOptions>(options => options.Inference = InferenceMode.On));

        Assert.Equal("FailFast, On, 1, True", values);
    }

    [Theory]
    [InlineData("latest")]
    [InlineData("0")]
    [InlineData("3")]
    [InlineData("2.0")]
    public void An_unknown_level_is_an_error(string level) => Assert.Equal(
        [$"The variable ARMADILLO_DEFAULTS is '{level}'; it must be a level of defaults from 1 to 2."],
        _configuration.WithVariable("ARMADILLO_DEFAULTS", level).GetProblems());

    [Fact]
    public void A_row_for_an_unknown_setting_is_an_error()
    {
        _configuration.ProjectLevel = "2";

        Assert.Equal(
            ["The key 'Shelf:Size' in the defaults of level 2 is not a setting with a single value."],
            _configuration.GetProblems(services => services.AddArmadilloDefault(level: 2, "Shelf:Size", "3")));
    }

    [Fact]
    public async Task The_services_of_the_assembly_can_turn_the_inference_on_again()
    {
        await using var tests = new TestSeries<Library>(() => new AtLevel2(), Library.CreateRun(InferenceMode.On));

        await tests.RunAsync(() => tests.Fixture.ExpectAsync());

        Assert.Equal(InferenceMode.On, tests.Fixture.Services.GetRequiredService<IOptions<TestOptions>>().Value.Inference);
    }

    private string Describe(Action<IServiceCollection>? add = null)
    {
        using var services = _configuration.Build(add);
        var options = services.GetRequiredService<IOptions<TestOptions>>().Value;
        return $"{options.AfterCrash}, {options.Inference}, {options.PoolSize}, {options.InstancePerTest}";
    }

    private sealed class AtLevel2 : Library
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            services.AddArmadilloConfiguration(new ConfigurationBuilder().AddInMemoryCollection([new("Defaults", "2")]).Build(), "test");
    }
}
