using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Links;

/// <summary>
/// Knows which objects of the servers only tests have declared. A link sees each declaration but not its sender, so hooks announce in whose
/// execution context it is sent. A test may call the code of an application, so the client must also prove to be a test's.
/// </summary>
/// <remarks>
/// <c>SenderAnnouncements</c> tells the link's <c>Declarations</c> whether a connection or request comes from a test's execution context.
/// That is no proof, because a test can call the application's code, so <c>Declarations</c> needs evidence about the client too: the
/// <c>appName</c> in MongoDB's handshake, a RabbitMQ connection that its client closes before the reset, or a header from the ArangoDB
/// kit's own client. It decides at the reset, and an object whose creator is unknown stays.
/// </remarks>
internal sealed class Declarations
{
    /// <summary>Stands for a new connection among the names of requests.</summary>
    public const string Connection = "";

    private readonly Lock _lock = new();
    private readonly HashSet<(string Server, string Name)> _ofTests = [];
    private readonly HashSet<(string Server, string Name)> _ofOthers = [];
    private readonly HashSet<string> _doubtfulServers = [];

    /// <summary>Whether any client has a name, for each server whose clients can have one.</summary>
    private readonly Dictionary<string, bool> _hasNamedClient = [];

    /// <summary>The server of each connection whose client has no name.</summary>
    private readonly Dictionary<(int Port, long Id), string> _unnamedSessions = [];

    /// <summary>The connections that count as a test's only if their client closes them before the reset.</summary>
    private readonly HashSet<Listener> _unclosed = [];

    private readonly Dictionary<(int Port, string Request), (int Count, bool AreOfTests)> _announced = [];

    public void Announce(int port, string request, bool isOfTest)
    {
        lock (_lock)
        {
            // Nothing tells simultaneous requests with one name apart, so that of an application puts all of them in doubt.
            var (count, areOfTests) = _announced.GetValueOrDefault((port, request));
            _announced[(port, request)] = (count + 1, isOfTest && (count == 0 || areOfTests));
        }
    }

    /// <summary>Drops the announcements for a port that opens. What it has refused would otherwise stand for later requests.</summary>
    public void ForgetAnnouncements(int port)
    {
        lock (_lock)
        {
            _announced.Keys.Where(key => key.Port == port).ToList().ForEach(key => _announced.Remove(key));
        }
    }

    /// <summary>Returns the listener for the reader of a connection that a link has just accepted.</summary>
    public IDeclarationListener Accept(LinkTarget target) => new Listener(this, target, Claim(target.Port, Connection));

    /// <summary>Notes that an application uses a connection. One without a name belongs to a client that tests use too.</summary>
    public void NoteSessionOfApplication(int port, long id)
    {
        lock (_lock)
        {
            if (_unnamedSessions.TryGetValue((port, id), out var server))
            {
                _doubtfulServers.Add(server);
            }
        }
    }

    /// <summary>Notes that an application may have declared any object of a server.</summary>
    public void Doubt(string server)
    {
        lock (_lock)
        {
            _doubtfulServers.Add(server);
        }
    }

    /// <summary>Decides for a reset. A connection that is still open then has outlived its test, and never counts again.</summary>
    public bool IsOnlyOfTests(string server, string name)
    {
        lock (_lock)
        {
            foreach (var connection in _unclosed)
            {
                connection.Disown();
            }

            _unclosed.Clear();

            // Until a client has a name, the application may have got the connection string of the tests.
            return _hasNamedClient.GetValueOrDefault(server, defaultValue: true) && !_doubtfulServers.Contains(server)
                && _ofTests.Contains((server, name)) && !_ofOthers.Contains((server, name));
        }
    }

    /// <summary>Takes an announcement, and returns whether it is a test's.</summary>
    private bool Claim(int port, string request)
    {
        lock (_lock)
        {
            if (_announced.Remove((port, request), out var announced) && announced.Count > 1)
            {
                _announced[(port, request)] = announced with { Count = announced.Count - 1 };
            }

            return announced.AreOfTests;
        }
    }

    private sealed class Listener(Declarations all, LinkTarget target, bool isOpenedByTest) : IDeclarationListener
    {
        /// <summary>What the connection has declared or relied on while it counted as a test's.</summary>
        private readonly HashSet<string> _used = [];
        private bool _isOfTest = isOpenedByTest;
        private bool _isUnnamed;

        public void OnDeclared(IReadOnlyList<string> names, string? request)
        {
            lock (all._lock)
            {
                if (request is not null)
                {
                    OnDeclared(names, all.Claim(target.Port, request) && _isUnnamed);
                    return;
                }

                OnDeclared(names, _isOfTest);
                foreach (var name in names)
                {
                    OnRelied(name);
                }
            }
        }

        public void OnDeclared(IEnumerable<string> names, bool isOfTest)
        {
            lock (all._lock)
            {
                (isOfTest ? all._ofTests : all._ofOthers).UnionWith(names.Select(name => (target.Server, name)));
            }
        }

        public void OnRelied(string name)
        {
            lock (all._lock)
            {
                if (!_isOfTest)
                {
                    OnDeclared([name], isOfTest: false);
                    return;
                }

                _used.Add(name);
                all._unclosed.Add(this);
            }
        }

        public void OnHandshake(long sessionId, bool isNamed)
        {
            lock (all._lock)
            {
                _isUnnamed = !isNamed;
                all._hasNamedClient[target.Server] = isNamed || all._hasNamedClient.GetValueOrDefault(target.Server);

                // A server that has restarted uses its IDs again.
                all._unnamedSessions.Remove((target.Port, sessionId));
                if (_isUnnamed)
                {
                    all._unnamedSessions.Add((target.Port, sessionId), target.Server);
                }
            }
        }

        public void OnClosedByClient()
        {
            lock (all._lock)
            {
                all._unclosed.Remove(this);
            }
        }

        public void OnUnreadable() => all.Doubt(target.Server);

        public void Disown()
        {
            _isOfTest = false;
            OnDeclared(_used, isOfTest: false);
        }
    }
}
