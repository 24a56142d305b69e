using System.Diagnostics;
using System.Net;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Instances;

/// <summary>The HTTP clients that tests get for one instance. Their cookies and default headers belong to the running test.</summary>
internal sealed class TestClients
{
    private static readonly TimeSpan _requestTimeout = TimeSpan.FromSeconds(100);

    private readonly Lock _lock = new();
    private readonly List<RememberedClient> _clients = [];
    private RememberedClient? _own;
    private bool _isApplication;

    /// <summary>Returns the client of <see cref="Instance.HttpClient"/>.</summary>
    /// <param name="endpoint">The address of the instance.</param>
    /// <param name="isApplication">Whether somebody may attach a debugger to the instance during a request.</param>
    public HttpClient GetOwn(Uri endpoint, bool isApplication)
    {
        lock (_lock)
        {
            if (_own is null)
            {
                _isApplication = isApplication;
                _own = CreateOwn(new UriBuilder(endpoint) { Scheme = endpoint.Scheme == "https" ? "https" : "http" }.Uri);
                _clients.Add(_own);
            }

            return _own.Client;
        }
    }

    /// <summary>Adds a client that a kit hands out.</summary>
    public void Add(HttpClient client, Action? afterReset)
    {
        lock (_lock)
        {
            _clients.Add(new RememberedClient(client, cookies: null, afterReset));
        }
    }

    /// <summary>Remembers the state before a test, which includes a login of the fixture.</summary>
    public void Remember()
    {
        lock (_lock)
        {
            _clients.ForEach(client => client.Remember());
        }
    }

    /// <summary>Returns to the remembered state. The objects stay the same, because fixtures keep them in fields.</summary>
    public void Reset()
    {
        lock (_lock)
        {
            _clients.ForEach(client => client.Reset());
            if (_own is { HasOtherSettings: true } changed)
            {
                // A client that has sent a request does not let its address and timeout be set again.
                _own = changed.CopyTo(CreateOwn(changed.BaseAddress!));
                _clients.Add(_own);
            }
        }
    }

    private RememberedClient CreateOwn(Uri address)
    {
        var cookies = new CookieContainer();
        var sockets = new SocketsHttpHandler { CookieContainer = cookies, UseProxy = !address.IsLoopback };
        LastingClient client;
        if (Debugger.IsAttached)
        {
            // While somebody debugs, a response may take any time.
            client = new LastingClient(sockets) { Timeout = Timeout.InfiniteTimeSpan };
        }
        else if (_isApplication)
        {
            var handler = new RequestTimeoutHandler(sockets, _requestTimeout, TimeProvider.System, Deadline.GetClock(TimeProvider.System));
            handler.Client = client = new LastingClient(handler) { Timeout = _requestTimeout };
        }
        else
        {
            client = new LastingClient(sockets) { Timeout = _requestTimeout };
        }

        client.BaseAddress = address;
        return new RememberedClient(client, cookies, afterReset: null);
    }

    /// <summary>Survives the <c>using</c> of a test, because later tests get the same object.</summary>
    private sealed class LastingClient(HttpMessageHandler handler) : HttpClient(handler)
    {
        protected override void Dispose(bool disposing) => base.Dispose(disposing: false);
    }

    private sealed class RememberedClient
    {
        private readonly CookieContainer? _container;
        private readonly Action? _afterReset;
        private List<KeyValuePair<string, string[]>> _headers = [];
        private List<Cookie> _cookies = [];
        private TimeSpan _timeout;

        public RememberedClient(HttpClient client, CookieContainer? cookies, Action? afterReset)
        {
            Client = client;
            _container = cookies;
            _afterReset = afterReset;
            Remember();
        }

        public HttpClient Client { get; }

        public Uri? BaseAddress { get; private set; }

        public bool HasOtherSettings => Client.BaseAddress != BaseAddress || Client.Timeout != _timeout;

        public void Remember()
        {
            BaseAddress = Client.BaseAddress;
            _timeout = Client.Timeout;
            _headers = [.. Client.DefaultRequestHeaders.NonValidated.Select(pair => KeyValuePair.Create(pair.Key, pair.Value.ToArray()))];
            _cookies = [.. _container?.GetAllCookies().Select(Copy) ?? []];
        }

        public void Reset()
        {
            Client.DefaultRequestHeaders.Clear();
            _headers.ForEach(header => Client.DefaultRequestHeaders.TryAddWithoutValidation(header.Key, header.Value));
            if (_container is not null)
            {
                // A container has no other way to remove a cookie.
                foreach (var cookie in _container.GetAllCookies().AsEnumerable())
                {
                    cookie.Expired = true;
                }

                _cookies.ForEach(cookie => _container.Add(Copy(cookie)));
            }

            _afterReset?.Invoke();
        }

        public RememberedClient CopyTo(RememberedClient other)
        {
            other.Client.Timeout = _timeout;
            (other._timeout, other._headers, other._cookies) = (_timeout, _headers, _cookies);
            other.Reset();
            return other;
        }

        private static Cookie Copy(Cookie cookie) => new(cookie.Name, cookie.Value, cookie.Path, cookie.Domain)
        {
            Expires = cookie.Expires,
            HttpOnly = cookie.HttpOnly,
            Secure = cookie.Secure,
        };
    }
}
