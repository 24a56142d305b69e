using Armadillo.Testing;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;

namespace Armadillo.Benchmarks.Features;

/// <summary>A test run with one fixture, driven as an adapter drives it.</summary>
internal sealed class Suite : IAsyncDisposable
{
    private readonly AssemblyRun _run = new(static _ => { });
    private TestScope? _test;

    public Suite(Func<ITopologyFixture> createFixture)
    {
        using var entered = _run.Enter();
        Fixture = createFixture();
    }

    public ITopologyFixture Fixture { get; }

    /// <summary>Begins a test that has the servers to itself.</summary>
    public async Task BeginTestAsync()
    {
        using var entered = _run.Enter();
        _test = await _run.BeginAsync(new Test(), typeof(object), [Fixture], []);
    }

    public async Task EndTestAsync()
    {
        if (Interlocked.Exchange(ref _test, null) is { } test)
        {
            TestProblems.ThrowIfAny(await test.EndAsync(TestOutcome.Passed, failure: null));
        }
    }

    public async Task GoToNextTestAsync()
    {
        await EndTestAsync();
        await BeginTestAsync();
    }

    /// <summary>Runs a test whose constructor asks only for an isolated resource.</summary>
    public async Task RunIsolatedTestAsync(Type resource, Func<object, Task> bodyAsync)
    {
        using var entered = _run.Enter();
        var test = await _run.BeginAsync(new Test(), typeof(IsolatedTests<>).MakeGenericType(resource), [Fixture], []);
        try
        {
            test.Enter();
            await bodyAsync(test.Resolve(resource));
        }
        finally
        {
            TestProblems.ThrowIfAny(await test.EndAsync(TestOutcome.Passed, failure: null));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await EndTestAsync();
        await ((IAsyncDisposable)Fixture).DisposeAsync();
        await _run.DisposeAsync();
    }

    private sealed class IsolatedTests<T>(T resource)
    {
        public T Resource => resource;
    }

    private sealed class Test : ITestRun
    {
        TestIdentity ITestRun.Test { get; } = new("test", "test");

        public CancellationToken CancellationToken => CancellationToken.None;

        public void WriteOutput(string text)
        {
        }

        public void Attach(string name, string path)
        {
        }
    }
}
