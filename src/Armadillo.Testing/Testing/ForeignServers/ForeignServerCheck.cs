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
    private ImmutableList<ForeignUse> _findings = [];

    public IReadOnlyList<ForeignUse> Findings => _findings;

    /// <summary>Returns the findings and forgets them.</summary>
    public IReadOnlyList<ForeignUse> TakeFindings() => Interlocked.Exchange(ref _findings, []);

    public bool HasJudged(ObservedConnection connection) => _connectionVerdicts.ContainsKey(connection);

    /// <summary>Checks a value of the configuration that the application reads.</summary>
    /// <exception cref="InvalidOperationException">The value leads to a foreign server.</exception>
    public void CheckValue(ConfiguredValue value)
    {
        var verdict = _valueVerdicts.GetOrAdd(value, static (read, rules) => new StrongBox<ForeignUse?>(rules.FindUse(read)), rules);
        if (Report(verdict.Value) is { } refusal)
        {
            throw CreateRefusal(refusal);
        }
    }

    /// <summary>Checks a connection of the application.</summary>
    /// <returns>The reason to refuse it; null for none.</returns>
    public string? CheckConnection(ObservedConnection connection)
    {
        var use = _connectionVerdicts.GetOrAdd(connection, static (opened, rules) => rules.FindUse(opened), rules);

        // A closed port is no server. A test may give one to the application on purpose.
        return use is { IsTestServer: false } && connection.Address.IsClosed() ? null : Report(use);
    }

    /// <inheritdoc cref="ApplicationWatch.ThrowIfRefused"/>
    public void ThrowIfRefused()
    {
        if (_findings.Find(MustRefuse) is { } finding)
        {
            throw CreateRefusal(finding.Message);
        }
    }

    public static InvalidOperationException CreateRefusal(string message) => HookBoundary.AsRefusal(new InvalidOperationException(message));

    /// <summary>The server of another fixture is not refused, but its use still fails the test at its end.</summary>
    private static bool MustRefuse(ForeignUse use) => !use.IsTestServer;

    private string? Report(ForeignUse? use)
    {
        if (use is null)
        {
            return null;
        }

        if (ImmutableInterlocked.Update(ref _findings, all => all.Contains(use) ? all : all.Add(use)))
        {
            warn(use.Message);
        }

        return MustRefuse(use) ? use.Message : null;
    }
}
