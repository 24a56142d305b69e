using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Isolation;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Runs;

/// <summary>For tests that run tests of their own on several fixtures of one run.</summary>
public abstract class ShellRunTestBase : IAsyncLifetime
{
    private readonly List<ShellFixture> _fixtures = [];

    protected ShellRunTestBase() => Run = new AssemblyRun(static _ => { }) { Warn = Warnings.Add };

    protected AssemblyRun Run { get; }

    protected string Root { get; } = Directory.CreateTempSubdirectory("armadillo-shell-run-").FullName;

    protected List<string> Warnings { get; } = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_fixtures.Select(fixture => fixture.StopAsync()));
        await Run.DisposeAsync();
        Directory.Delete(Root, recursive: true);
    }

    private protected ShellFixture CreateFixture(string name) => CreateFixture(Shell(name, "exec sleep 1000"));

    private protected ShellFixture CreateFixture(params InstanceSpec[] instances)
    {
        using var entered = Run.Enter();
        _fixtures.Add(new ShellFixture(Root, instances) { Options = static options => options.FailureBundles = false });
        return _fixtures[^1];
    }

    /// <summary>Returns the exception of the body and what the cleanup has found.</summary>
    private protected Task<IReadOnlyList<Exception>> RunTestAsync<TClass>(
        object[] arguments, Func<Task> body, FakeTest? test = null) =>
        Task.Run<IReadOnlyList<Exception>>(async () =>
        {
            using var entered = Run.Enter();
            var scope = await Run.BeginAsync(test ?? new FakeTest(typeof(TClass).Name), typeof(TClass), arguments, []);
            scope.Enter();
            if (await Record.ExceptionAsync(() => Task.Run(body)) is { } failure)
            {
                return [failure, .. await scope.EndAsync(TestOutcome.Failed, failure)];
            }

            return await scope.EndAsync(TestOutcome.Passed, failure: null);
        });
}
