using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.Tests.Baselines;

/// <summary>Runs the set-up, the tests and the teardown of one class, as an adapter does. Others may run between its tests.</summary>
internal sealed class ClassSeries<TFixture>
    where TFixture : ITopologyFixture
{
    private readonly TestSeries<TFixture> _tests;
    private readonly SetUpScope _scope;

    public ClassSeries(TestSeries<TFixture> tests, string name, Type? classFixture = null, string? method = null, Type? testClass = null)
    {
        _tests = tests;
        var description = new SetUpDescription(name, testClass ?? typeof(object))
        {
            IsClass = true,
            FixtureTypes = classFixture is null ? [] : [classFixture],
            Methods = method is null ? [] : [method],
        };
        _scope = new SetUpScope(tests.Run, parent: null, description) { Access = SetUpAccess.SetUpOnly };
    }

    public SetUpAccess Access
    {
        init => _scope.Access = value;
    }

    /// <summary>Runs the set-up without ending it.</summary>
    public async Task BeginSetUpAsync(Func<Task> setUpAsync)
    {
        SetUpScope.Follow(() => _scope);
        _scope.BeginCode();
        await setUpAsync();
    }

    public async Task SetUpAsync(Func<Task> setUpAsync)
    {
        await BeginSetUpAsync(setUpAsync);
        _scope.EndSetUp();
    }

    /// <inheritdoc cref="TestSeries{TFixture}.RunAsync(Func{Task})"/>
    public async Task<string> RunAsync(Func<Task> bodyAsync, TFixture? fixture = default)
    {
        SetUpScope.Follow(() => _scope);
        var (output, problems) = await _tests.TryRunAsync(bodyAsync, [fixture ?? _tests.Fixture]);
        Assert.Empty(problems);
        return output;
    }

    /// <inheritdoc cref="TestSeries{TFixture}.RunFailingAsync"/>
    public async Task<string> RunFailingAsync(Func<Task> bodyAsync)
    {
        SetUpScope.Follow(() => _scope);
        return await _tests.RunFailingAsync(bodyAsync);
    }

    /// <summary>Runs a test that must fail with nothing but a crash.</summary>
    public async Task<InstanceCrashedException> RunCrashingAsync(Func<Task> bodyAsync)
    {
        SetUpScope.Follow(() => _scope);
        var (_, problems) = await _tests.TryRunAsync(bodyAsync, [_tests.Fixture]);
        return Assert.IsType<InstanceCrashedException>(Assert.Single(problems));
    }

    /// <summary>Runs a test that must not get as far as its body.</summary>
    /// <returns>The reason.</returns>
    public async Task<string> RunRefusedAsync() =>
        (await Assert.ThrowsAsync<InvalidOperationException>(() => RunAsync(() => Task.CompletedTask))).Message;

    public async Task EndAsync(Func<Task>? tearDownAsync = null)
    {
        SetUpScope.Follow(() => _scope);
        _scope.BeginTearDown();
        await (tearDownAsync?.Invoke() ?? Task.CompletedTask);
        _scope.End();
    }
}
