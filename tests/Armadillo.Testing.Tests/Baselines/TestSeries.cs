using System.Collections;
using System.Collections.Concurrent;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Tests.Baselines;

/// <summary>Runs tests on a fixture one after another, as an adapter does.</summary>
internal sealed class TestSeries<TFixture> : IAsyncDisposable
    where TFixture : ITopologyFixture
{
    private readonly AssemblyRun _run;
    private readonly ConcurrentQueue<CleanupProblems> _problems = [];
    private int _count;

    public TestSeries(Func<TFixture> create, AssemblyRun? run = null)
    {
        _run = run ?? new AssemblyRun(static _ => { });
        Fixture = Create(create);
    }

    public TFixture Fixture { get; }

    public AssemblyRun Run => _run;

    /// <summary>Creates a fixture that belongs to the same run.</summary>
    public TFixture Create(Func<TFixture> create)
    {
        using var entered = _run.Enter();
        return create();
    }

    /// <summary>Runs a test that asks for the fixture, and whose cleanup must succeed.</summary>
    /// <returns>Its output.</returns>
    public Task<string> RunAsync(Func<Task> bodyAsync) => RunAsync(bodyAsync, [Fixture]);

    /// <summary>Runs a test whose constructor gets the arguments, and whose cleanup must succeed.</summary>
    /// <returns>Its output.</returns>
    public async Task<string> RunAsync(Func<Task> bodyAsync, IReadOnlyList<object> arguments, Type? testClass = null)
    {
        var (output, problems) = await TryRunAsync(bodyAsync, arguments, testClass);
        Assert.Empty(problems);
        return output;
    }

    /// <inheritdoc cref="RunAsync(Func{Task})"/>
    public Task<string> RunAsync(Action body) => RunAsync(() =>
    {
        body();
        return Task.CompletedTask;
    });

    /// <summary>Runs a test that asks for the fixture, and whose body must fail.</summary>
    /// <returns>Its output.</returns>
    public async Task<string> RunFailingAsync(Func<Task> bodyAsync) => (await TryRunFailingAsync(bodyAsync)).Output;

    /// <summary>Runs a test whose body must fail, and whose cleanup may.</summary>
    public async Task<(string Output, IReadOnlyList<Exception> Problems)> TryRunFailingAsync(Func<Task> bodyAsync, Type? testClass = null)
    {
        var test = new Test($"test {Interlocked.Increment(ref _count)}");
        var scope = await _run.BeginAsync(test, testClass ?? typeof(object), [Fixture], []);
        scope.Enter();
        var problems = await scope.EndAsync(TestOutcome.Failed, await Assert.ThrowsAnyAsync<Exception>(bodyAsync));
        return (test.Output, problems);
    }

    /// <summary>Runs a test that asks only for an isolated resource, and that fails after its body.</summary>
    /// <returns>Its output.</returns>
    public async Task<string> RunFailingAsync<TResource>(Func<TResource, Task> bodyAsync)
    {
        Exception? unexpected = null;
        var output = await RunThrowingAsync<TResource>(async resource =>
        {
            unexpected = await Record.ExceptionAsync(() => bodyAsync(resource));
            throw new InvalidOperationException("on purpose");
        });
        Assert.Null(unexpected);
        return output;
    }

    /// <summary>Runs a test that asks only for an isolated resource, and whose body must fail.</summary>
    /// <returns>Its output.</returns>
    public async Task<string> RunThrowingAsync<TResource>(Func<TResource, Task> bodyAsync)
    {
        var test = new Test($"test {Interlocked.Increment(ref _count)}");
        var scope = await _run.BeginAsync(test, typeof(ClassWith<TResource>), [Fixture], []);
        scope.Enter();
        var resource = (TResource)scope.Resolve(typeof(TResource));
        Assert.Empty(await scope.EndAsync(TestOutcome.Failed, await Assert.ThrowsAnyAsync<Exception>(() => bodyAsync(resource))));
        return test.Output;
    }

    /// <summary>Runs a test that asks only for an isolated resource, and whose body must succeed.</summary>
    /// <returns>The problems of its cleanup.</returns>
    public async Task<IReadOnlyList<Exception>> TryRunAsync<TResource>(Func<TResource, Task> bodyAsync)
    {
        var test = new Test($"test {Interlocked.Increment(ref _count)}");
        var scope = await _run.BeginAsync(test, typeof(ClassWith<TResource>), [Fixture], []);
        scope.Enter();
        var failure = await Record.ExceptionAsync(() => bodyAsync((TResource)scope.Resolve(typeof(TResource))));
        var problems = await scope.EndAsync(failure is null ? TestOutcome.Passed : TestOutcome.Failed, failure);
        Assert.Null(failure);
        return problems;
    }

    /// <summary>Runs a test whose constructor gets the arguments. Problems that the caller never reads fail the disposal.</summary>
    public async Task<(string Output, IReadOnlyList<Exception> Problems)> TryRunAsync(
        Func<Task> bodyAsync, IReadOnlyList<object> arguments, Type? testClass = null)
    {
        var test = new Test($"test {Interlocked.Increment(ref _count)}");
        var scope = await _run.BeginAsync(test, testClass ?? typeof(object), arguments, []);
        scope.Enter();
        var failure = await Record.ExceptionAsync(bodyAsync);
        var problems = new CleanupProblems(await scope.EndAsync(failure is null ? TestOutcome.Passed : TestOutcome.Failed, failure));
        if (failure is not null)
        {
            throw new InvalidOperationException($"{test.Identity} failed.", failure);
        }

        _problems.Enqueue(problems);
        return (test.Output, problems);
    }

    public async ValueTask DisposeAsync()
    {
        await Fixture.StopAsync();
        await _run.DisposeAsync();
        if (_problems.Where(problems => !problems.WereRead).SelectMany(problems => problems).ToList() is [_, ..] ignored)
        {
            throw new AggregateException("The test has ignored the problems of a cleanup.", ignored);
        }
    }

    private sealed class CleanupProblems(IReadOnlyList<Exception> all) : IReadOnlyList<Exception>
    {
        public bool WereRead { get; private set; }

        public int Count => Read().Count;

        public Exception this[int index] => Read()[index];

        public IEnumerator<Exception> GetEnumerator() => Read().GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        private IReadOnlyList<Exception> Read()
        {
            WereRead = true;
            return all;
        }
    }

    private sealed class ClassWith<TResource>(TResource resource)
    {
        public TResource Resource => resource;
    }

    private sealed class Test(string name) : ITestRun
    {
        private readonly List<string> _lines = [];

        public TestIdentity Identity { get; } = new(name, name);

        public string Output => string.Join('\n', _lines);

        public CancellationToken CancellationToken => CancellationToken.None;

        TestIdentity ITestRun.Test => Identity;

        public void WriteOutput(string text) => _lines.Add(text);

        public void Attach(string name, string path)
        {
        }
    }
}
