using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Links;

/// <summary>
/// Knows which objects of the servers only tests have declared. A link sees each declaration but not its sender, so hooks in the sender's
/// execution context announce what the link is about to see. Whatever is not announced as a test's may be an application's.
/// </summary>
internal sealed class Declarations
{
    /// <summary>Stands for a new connection among the names of requests.</summary>
    public const string Connection = "";

    private readonly Lock _lock = new();
    private readonly HashSet<(string Server, string Name)> _ofTests = [];
    private readonly HashSet<(string Server, string Name)> _ofOthers = [];
    private readonly HashSet<string> _unreadableServers = [];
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

    public bool IsOnlyOfTests(string server, string name)
    {
        lock (_lock)
        {
            return _ofTests.Contains((server, name)) && !_ofOthers.Contains((server, name)) && !_unreadableServers.Contains(server);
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
        public void OnDeclared(IReadOnlyList<string> names, string? request)
        {
            var isOfTest = request is null ? isOpenedByTest : all.Claim(target.Port, request);
            lock (all._lock)
            {
                (isOfTest ? all._ofTests : all._ofOthers).UnionWith(names.Select(name => (target.Server, name)));
            }
        }

        public void OnRelied(string name)
        {
            if (!isOpenedByTest)
            {
                OnDeclared([name], request: null);
            }
        }

        public void OnUnreadable()
        {
            lock (all._lock)
            {
                all._unreadableServers.Add(target.Server);
            }
        }
    }
}
