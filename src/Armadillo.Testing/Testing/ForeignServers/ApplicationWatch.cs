using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Native;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.ForeignServers;

/// <summary>Checks that one application in the test process uses the servers of its fixture, and reports the findings.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ApplicationWatch
{
    private static readonly AsyncLocal<ApplicationWatch?> _current = new();

    /// <summary>The application whose services the calling test code has asked for.</summary>
    private static readonly AsyncLocal<ApplicationWatch?> _serviceSource = new();
    private static readonly ConditionalWeakTable<Topology, ConcurrentDictionary<ApplicationWatch, bool>> _watches = [];

    private readonly TestBed _testBed;
    private readonly Topology _topology;
    private readonly Type _application;
    private readonly ServerUses? _uses;
    private readonly List<FixtureServer> _servers;
    private readonly Dictionary<string, FixtureServer> _drivers;
    private readonly ForeignServerRules _rules;
    private readonly ConcurrentDictionary<ObservedConnection, ForeignUse?> _verdicts = [];
    private readonly ConditionalWeakTable<ConfiguredValue, StrongBox<ForeignUse?>> _valueVerdicts = [];
    private readonly ConcurrentDictionary<string, bool> _suspicions = [];
    private readonly List<FixtureServer> _unusedBeforeStart;
    private ImmutableList<ForeignUse> _findings = [];
    private volatile bool _areServicesUsed;
    private volatile bool _hasEnded;

    internal ApplicationWatch(TestBed testBed, Type application, ServerUses? uses, Func<IEnumerable<ConfiguredValue>> listValues)
    {
        _testBed = testBed;
        _topology = testBed.Topology;
        _application = application;
        _uses = uses;
        _servers = FixtureServer.List(_topology);
        _unusedBeforeStart = _servers.FindAll(server => !server.MayHaveHadClients);
        var known = _servers.FindAll(server => server.Product is not null);
        _drivers = known.Where(server => server.Tracing is not null).DistinctBy(server => server.Tracing!.SourceName)
            .ToDictionary(server => server.Tracing!.SourceName);
        _rules = new ForeignServerRules(testBed.FixtureName, _topology, known, listValues);
        ConnectionListener.Listen(_drivers.Values.SelectMany(server => server.SourceNames));
    }

    /// <summary>The options of the fixture.</summary>
    public TestOptions Options => _testBed.Options;

    /// <summary>Whether this is the fixture's own application, and an earlier one has started on the same servers.</summary>
    public bool IsRestart => !IsCopy && _watches.TryGetValue(_topology, out _);

    /// <summary>The watch of the running application that the calling code belongs to, or whose services that code has.</summary>
    internal static ApplicationWatch? Current => (_current.Value ?? _serviceSource.Value) is { _hasEnded: false } watch ? watch : null;

    /// <summary>Whether a test has started the application beside the fixture's own.</summary>
    internal bool IsCopy { get; init; }

    /// <summary>A line for the output of each test that fails while the application runs. Default: none.</summary>
    public string? FailureHint { get; set; }

    /// <summary>Attributes the caller, and all work that the caller starts, to the application until the result is disposed.</summary>
    public IDisposable Enter()
    {
        var previous = _current.Value;
        _current.Value = this;
        return new Disposal(() => _current.Value = previous);
    }

    /// <summary>Checks a value that is being read from the configuration.</summary>
    /// <param name="findValue">
    /// Returns the value, or null for none. The same object is judged only once. The reads of this function are not checked.
    /// </param>
    /// <exception cref="InvalidOperationException">The value leads to a foreign server, and the options forbid that.</exception>
    public void CheckRead(Func<ConfiguredValue?> findValue)
    {
        if (ConfigurationReads.IsLibraryReading || _hasEnded)
        {
            return;
        }

        using var reading = ConfigurationReads.Begin();
        HookBoundary.Run("check a value in the configuration of an application", () =>
        {
            var use = findValue() is { } value ? FindUse(value) : null;
            if (use is { IsSuspicion: false })
            {
                Report(use, canRefuse: true);
            }
            else if (use is not null && _suspicions.TryAdd(use.Message, true))
            {
                Warn(use.Message);
            }
        });
    }

    /// <summary>Returns the code that gives a value the address of the fixture's server of the same product; null without one.</summary>
    public string? WriteSettings(ConfiguredValue value)
    {
        ArgumentNullException.ThrowIfNull(value);
        return _rules.WriteSettings(value);
    }

    /// <summary>Throws if the application has used a foreign server against the options, even if it has caught the refusal.</summary>
    /// <exception cref="InvalidOperationException">The application has used such a server.</exception>
    public void ThrowIfRefused()
    {
        if (Options.FailOnForeignServers && _findings.Find(use => !use.IsTestServer) is { } finding)
        {
            throw HookBoundary.AsRefusal(new InvalidOperationException(finding.Message));
        }
    }

    /// <summary>Notes that the application has started. From now on, its findings belong to the tests.</summary>
    public void NoteStarted()
    {
        _watches.GetValue(_topology, static _ => []).TryAdd(this, true);
        _servers.ForEach(server => _uses?.NoteOffered(_application, server.Name, _testBed.FixtureName));

        // The fixture may have opened a client for the application. A copy starts beside the connections of a test.
        _unusedBeforeStart.FindAll(server => !IsCopy && server.MayHaveHadClients).ForEach(NoteUsed);
    }

    /// <summary>Notes that test code has the application's services, so that any connection may come from one of those services.</summary>
    public void NoteServicesUsed()
    {
        _areServicesUsed = true;
        _serviceSource.Value = this;
    }

    /// <summary>Ends the checks. A shared thread that the application has started may go on to work for other applications.</summary>
    public void End()
    {
        _hasEnded = true;
        NoteUsedLinks();

        // A test that disposes a copy or its own fixture is judged afterwards.
        if (_findings.IsEmpty || !_testBed.Reports.HasTests)
        {
            Remove();
        }
    }

    /// <summary>Shows a warning on the console, once in a run.</summary>
    public void Warn(string text) =>
        (_testBed.WarnOnce ?? ConsoleLine.WriteAlways)(HideSecrets($"[{_testBed.FixtureName}] warning: {text}"));

    /// <summary>Writes to the output of the tests that are using the fixture.</summary>
    public void WriteOutput(string text) => _testBed.Reports.WriteToTests(HideSecrets($"[{_testBed.FixtureName}] {text}"));

    /// <inheritdoc cref="Topology.HideSecrets"/>
    public string HideSecrets(string text) => _topology.HideSecrets(text);

    internal static ICollection<ApplicationWatch> Of(Topology topology) => _watches.TryGetValue(topology, out var all) ? all.Keys : [];

    internal FixtureServer? FindDriver(string source) => _drivers.GetValueOrDefault(source);

    /// <param name="connection">The connection.</param>
    /// <param name="canRefuse">Whether the driver can handle an exception at this point, and has sent no command yet.</param>
    internal void Check(ObservedConnection connection, bool canRefuse)
    {
        if (_current.Value is null)
        {
            WarnOfTestCode(connection with { IsOfTest = true });
            return;
        }

        if (!_verdicts.TryGetValue(connection, out var use))
        {
            _servers.FindAll(server => server.IsAt(connection.Address)).ForEach(NoteUsed);
            foreach (var server in _servers.Where(server => server.IsBehindPoolerAt(connection.Address)))
            {
                _uses?.NoteDirectUse(_application, server, _testBed.FixtureName, _rules.FindReadKey(connection.Address, server));
            }

            use = _verdicts.GetOrAdd(connection, _rules.FindUse(connection));
        }

        if (use is not null)
        {
            Report(use, canRefuse);
        }
    }

    /// <summary>
    /// Refuses a command that does not name its server, once the application has connected to a foreign one. The connection itself cannot
    /// be refused, because a socket shows its address too late.
    /// </summary>
    internal void CheckCommand(string source)
    {
        if (_current.Value is not null && _findings.Find(use => use.OpenFor?.SourceNames.Contains(source) is true) is { } use)
        {
            Report(use, canRefuse: true);
        }
    }

    /// <summary>
    /// Returns the findings for a test that ends. The fixture's own application may keep a connection or a value, so its findings apply to
    /// every later test too. Later tests usually do not use a copy.
    /// </summary>
    internal IReadOnlyList<ForeignUse> CollectFindings()
    {
        if (_hasEnded)
        {
            Remove();
        }

        return IsCopy ? Interlocked.Exchange(ref _findings, []) : _findings;
    }

    /// <summary>Returns the servers without a connection, although other applications have one that no driver would show in use.</summary>
    internal IEnumerable<string> FindServersUsedOnlyElsewhere() =>
        from server in _servers
        where server is { Product: not null, Tracing: null } && _uses?.WasUsed(_application, server.Name) is true
        where !server.MayHaveHadClients
        select server.Name;

    /// <summary>Counts the use of a link where the execution context cannot show the caller.</summary>
    internal void NoteUsedLinks()
    {
        foreach (var server in _servers.Where(server => server is { PoolerName: not null, MayHaveUsedPooler: true }))
        {
            _uses?.NotePoolerUsed(_application, server.Name);
        }

        foreach (var server in _servers.Where(server => _uses?.WasUsed(_application, server.Name) is false))
        {
            // Nothing shows whether a test has taken the services of a copy.
            var countsAnyClient = _areServicesUsed || IsCopy || server.Product is null;
            if (countsAnyClient ? server.MayHaveHadClients : server.WasUsedByInstances)
            {
                NoteUsed(server);
            }
        }
    }

    /// <summary>A test's own connections are allowed, and nothing tells them from those of a service. So no test fails.</summary>
    private void WarnOfTestCode(ObservedConnection connection)
    {
        if (_verdicts.TryAdd(connection, null) && _rules.FindUse(connection) is { IsTestServer: false } use)
        {
            Warn(use.Message);
        }
    }

    private ForeignUse? FindUse(ConfiguredValue value) =>
        _valueVerdicts.GetOrAdd(value, static (read, rules) => new StrongBox<ForeignUse?>(rules.FindUse(read)), _rules).Value;

    private void Remove()
    {
        if (_watches.TryGetValue(_topology, out var watches))
        {
            watches.TryRemove(this, out _);
        }
    }

    private void NoteUsed(FixtureServer server) => _uses?.NoteUsed(_application, server.Name);

    private void Report(ForeignUse use, bool canRefuse)
    {
        if (ImmutableInterlocked.Update(ref _findings, all => all.Contains(use) ? all : all.Add(use)))
        {
            Warn(use.Message);
        }

        if (canRefuse && Options.FailOnForeignServers && !use.IsTestServer)
        {
            throw HookBoundary.AsRefusal(new InvalidOperationException(use.Message));
        }
    }
}
