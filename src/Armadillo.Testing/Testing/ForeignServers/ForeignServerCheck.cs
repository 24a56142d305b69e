using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.ForeignServers;

/// <summary>
/// Reports and refuses what one application does with <i>foreign servers</i>: those that do not belong to its fixture, such as the
/// developer's own database. Each finding is a warning at once, and is kept for the tests.
/// </summary>
/// <param name="rules">Decides whether a connection or a value leads to a foreign server.</param>
/// <param name="warn">Shows a warning.</param>
internal sealed class ForeignServerCheck(ForeignServerRules rules, Action<string> warn)
{
    /// <summary>The connections that have been judged, with null for the allowed ones.</summary>
    private readonly ConcurrentDictionary<ObservedConnection, ForeignUse?> _connectionVerdicts = [];
    private readonly ConditionalWeakTable<ConfiguredValue, StrongBox<ForeignUse?>> _valueVerdicts = [];
    private readonly ConcurrentDictionary<string, bool> _shownSuspicions = [];
    private ImmutableList<ForeignUse> _findings = [];

    public IReadOnlyList<ForeignUse> Findings => _findings;

    /// <summary>Returns the findings and forgets them.</summary>
    public IReadOnlyList<ForeignUse> TakeFindings() => Interlocked.Exchange(ref _findings, []);

    public bool HasJudged(ObservedConnection connection) => _connectionVerdicts.ContainsKey(connection);

    /// <summary>Checks a value of the configuration that the application reads. A mere suspicion is only a warning.</summary>
    public void CheckValue(ConfiguredValue value)
    {
        var use = _valueVerdicts.GetOrAdd(value, static (read, rules) => new StrongBox<ForeignUse?>(rules.FindUse(read)), rules).Value;
        if (use is { IsSuspicion: false })
        {
            Report(use, canRefuse: true);
        }
        else if (use is not null && _shownSuspicions.TryAdd(use.Message, true))
        {
            warn(use.Message);
        }
    }

    /// <summary>Checks a connection of the application.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="canRefuse">Whether the driver can handle an exception at this point, and has sent no command yet.</param>
    public void CheckConnection(ObservedConnection connection, bool canRefuse)
    {
        if (_connectionVerdicts.GetOrAdd(connection, static (opened, rules) => rules.FindUse(opened), rules) is { } use)
        {
            Report(use, canRefuse);
        }
    }

    /// <summary>
    /// Checks a connection of test code that has the application's services. A test may have its own, so this only warns.
    /// </summary>
    public void CheckConnectionOfTest(ObservedConnection connection)
    {
        if (_connectionVerdicts.TryAdd(connection, null) && rules.FindUse(connection) is { IsTestServer: false } use)
        {
            warn(use.Message);
        }
    }

    /// <summary>
    /// Refuses a command that does not name its server, once the application has connected to a foreign one. The connection itself cannot
    /// be refused, because a socket shows its address too late.
    /// </summary>
    /// <param name="source">The name of the driver's activity source.</param>
    public void CheckCommand(string source)
    {
        if (_findings.Find(use => use.OpenFor?.SourceNames.Contains(source) is true) is { } use)
        {
            Report(use, canRefuse: true);
        }
    }

    /// <inheritdoc cref="ApplicationWatch.ThrowIfRefused"/>
    public void ThrowIfRefused()
    {
        if (_findings.Find(MustRefuse) is { } finding)
        {
            throw CreateRefusal(finding);
        }
    }

    private static InvalidOperationException CreateRefusal(ForeignUse use) =>
        HookBoundary.AsRefusal(new InvalidOperationException(use.Message));

    /// <summary>The server of another fixture is not refused, but its use still fails the test at its end.</summary>
    private static bool MustRefuse(ForeignUse use) => !use.IsTestServer;

    private void Report(ForeignUse use, bool canRefuse)
    {
        if (ImmutableInterlocked.Update(ref _findings, all => all.Contains(use) ? all : all.Add(use)))
        {
            warn(use.Message);
        }

        if (canRefuse && MustRefuse(use))
        {
            throw CreateRefusal(use);
        }
    }
}
