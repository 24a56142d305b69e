using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Adapters;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Armadillo.Testing.NUnit.Running;

/// <summary>
/// Attaches runs and fixtures to NUnit's tree of tests. Its nodes are the only objects that stay the same during a run: NUnit creates
/// attributes anew each time it reads them, and passes nothing from a suite to its tests.
/// </summary>
internal static class TestTree
{
    private static readonly ConditionalWeakTable<ITest, Node> _nodes = [];

    /// <summary>The run of the assembly that a test is in; null without the assembly attribute.</summary>
    public static AssemblyRun? GetRun(ITest? test) => EnumerateNodes(test).Select(n => n.Run).FirstOrDefault(r => r is not null);

    public static void SetRun(ITest assembly, AssemblyRun? run) => _nodes.GetOrCreateValue(assembly).Run = run;

    /// <summary>The scope of a suite itself; null when it has none.</summary>
    public static SetUpScope? GetScope(ITest suite) => _nodes.TryGetValue(suite, out var node) ? node.Scope : null;

    /// <summary>The scope of a suite, or else of the nearest suite around it.</summary>
    public static SetUpScope? FindScope(ITest? test) => EnumerateNodes(test).Select(node => node.Scope).FirstOrDefault(s => s is not null);

    public static void SetScope(ITest suite, SetUpScope scope) => _nodes.GetOrCreateValue(suite).Scope = scope;

    /// <summary>Returns why the one-time methods of a suite do not run; null when they do. Only the first call finds that out.</summary>
    public static string? GetSkipReason(ITest suite, Func<string?> find) =>
        (_nodes.GetOrCreateValue(suite).SkipReason ??= new Lazy<string?>(find)).Value;

    /// <summary>The running fixtures around a test: those that its enclosing suites started in their set-up.</summary>
    public static IEnumerable<ITopologyFixture> GetEnclosingFixtures(ITest? test) => EnumerateNodes(test).SelectMany(n => n.Fixtures).Where(f => f.IsRunning);

    /// <summary>Starts a fixture for the suite or test that NUnit is running, including all tests in that suite.</summary>
    public static Task StartForCurrentTestAsync(ITopologyFixture fixture, CancellationToken cancellationToken)
    {
        var currentTest = TestExecutionContext.CurrentContext.CurrentTest;
        _nodes.GetOrCreateValue(currentTest).Add(fixture);
        using (GetRun(currentTest)?.Enter())
        {
            return fixture.StartForCallerAsync(cancellationToken);
        }
    }

    /// <summary>Runs when NUnit reads the first attribute of this adapter, and so before any set-up method.</summary>
    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "NUnit has no hook that precedes the set-up methods of every project.")]
    internal static void InterceptStarts() => FixtureStarts.Interceptor = StartForCurrentTestAsync;

    private static IEnumerable<Node> EnumerateNodes(ITest? test)
    {
        for (; test is not null; test = test.Parent)
        {
            if (_nodes.TryGetValue(test, out var node))
            {
                yield return node;
            }
        }
    }

    private sealed class Node
    {
        private ImmutableList<ITopologyFixture> _fixtures = [];

        public AssemblyRun? Run { get; set; }

        public SetUpScope? Scope { get; set; }

        public Lazy<string?>? SkipReason { get; set; }

        public IReadOnlyList<ITopologyFixture> Fixtures => _fixtures;

        public void Add(ITopologyFixture fixture) => ImmutableInterlocked.Update(ref _fixtures, all => all.Contains(fixture) ? all : all.Add(fixture));
    }
}
