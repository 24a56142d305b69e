using Armadillo.Testing.Adapters;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Tests.Level1;

/// <summary>The reset of a fixture that no test declares.</summary>
public sealed class InferredResetTests : IAsyncLifetime
{
    private readonly TestSeries<FileSystem> _tests =
        new(() => new FileSystem(), new AssemblyRun(static _ => { }, configure: services => services.UseLevel1()));

    private FileSystem System => _tests.Fixture;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _tests.DisposeAsync();

    [Fact]
    public async Task A_fixture_in_a_field_of_another_fixture_is_reset_although_the_test_never_touches_it()
    {
        var files = System.Files;

        var (_, problems) = await _tests.TryRunAsync(() => Task.Run(() => files.Write("row-1")), [new Holder(System)]);

        Assert.Empty(problems);
        Assert.DoesNotContain("row-1", files.Names);
    }

    [Fact]
    public async Task Tests_that_use_a_fixture_without_asking_for_it_take_turns_and_find_the_baseline()
    {
        var names = System.Files.Names;

        var results = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => _tests.TryRunAsync(
            () => Task.Run(() =>
            {
                Assert.Equal(names, System.Files.Names);
                System.Files.Write("row-1");
            }),
            [])));

        Assert.All(results, result => Assert.Empty(result.Problems));
    }

    private sealed record Holder(FileSystem Servers);
}
