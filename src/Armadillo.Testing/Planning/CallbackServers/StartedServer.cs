namespace Armadillo.Testing;

/// <summary>
/// A running server, as returned by the callback of a <see cref="CallbackServerSpec"/>. It holds the server's address, connection values
/// and operations. An operation without a callback throws an exception that names it.
/// </summary>
public sealed record StartedServer
{
    /// <summary>Describes a server that has a URL.</summary>
    /// <param name="endpoint">The address at which the test process reaches the server, for example <c>http://localhost:51234</c>.</param>
    public StartedServer(Uri endpoint)
    {
        ArgumentNullException.ThrowIfNull(endpoint);
        if (!endpoint.IsAbsoluteUri || endpoint.Port <= 0)
        {
            throw new ArgumentException($"'{endpoint}' must be an absolute URL with a port.", nameof(endpoint));
        }

        Endpoint = endpoint;
    }

    /// <summary>Describes a server that listens on a TCP port.</summary>
    /// <param name="host">The name or address at which the test process reaches the server.</param>
    /// <param name="port">The port, 1 to 65535.</param>
    public StartedServer(string host, int port)
        : this(new UriBuilder("tcp", host, port).Uri)
    {
    }

    /// <summary>The address on which the server listens. Tests and other servers get the address of its link instead.</summary>
    public Uri Endpoint { get; }

    /// <summary>
    /// The server's connection values in addition to <c>host</c>, <c>port</c>, <c>address</c> and <c>url</c>, for example a
    /// <c>connectionString</c>. The server's address in these values is replaced with that of its link. Default: none.
    /// </summary>
    public IReadOnlyDictionary<string, string> Values { get; init; } = new Dictionary<string, string>();

    /// <summary>The object that controls the server, for <see cref="Instance.GetHandle{T}"/>. Default: none.</summary>
    public object? Handle { get; init; }

    /// <summary>
    /// Whether the server tells its clients to connect to its own address, as Kafka does. Such connections bypass the link, so a connection
    /// fault fails with this reason. Default: false.
    /// </summary>
    public bool AdvertisesOwnAddress { get; init; }

    /// <summary>
    /// Stops the server gracefully. Without <see cref="Release"/>, the callback is also called when the topology ends. Default: the server
    /// keeps running.
    /// </summary>
    public Func<CancellationToken, Task>? Stop { get; init; }

    /// <summary>Ends the server at once, as a crash would.</summary>
    public Func<CancellationToken, Task>? Kill { get; init; }

    /// <summary>Suspends the server. <see cref="Resume"/> must be set too.</summary>
    public Func<CancellationToken, Task>? Suspend { get; init; }

    /// <summary>Resumes a suspended server.</summary>
    public Func<CancellationToken, Task>? Resume { get; init; }

    /// <summary>
    /// Returns the server's data to its initial state, after each test and before each run of a sweep. The callback may be called more than
    /// once in a row. Default: the data stays, and a sweep says so.
    /// </summary>
    public Func<CancellationToken, Task>? Reset { get; init; }

    /// <summary>Copies the server's log to the writer until the server ends or the token is cancelled. Default: there is no log.</summary>
    public Func<TextWriter, CancellationToken, Task>? FollowLog { get; init; }

    /// <summary>
    /// Waits until the server has ended, and returns its exit code. An exit that nobody has requested is a crash. Default: exits go
    /// unnoticed.
    /// </summary>
    public Func<CancellationToken, Task<int>>? WaitForExit { get; init; }

    /// <summary>
    /// Deletes what remains of the stopped server, such as its container, when the fixture ends. Such a server keeps its data when its
    /// topology is replaced, so <see cref="Reset"/> is then called after the start. Default: nothing remains.
    /// </summary>
    public Func<CancellationToken, Task>? Remove { get; init; }

    /// <summary>
    /// Takes the place of <see cref="Stop"/> when the topology ends, whether or not the server is running. It deletes the server with its
    /// data, so that a fresh topology gets a new one. Default: none.
    /// </summary>
    public Func<CancellationToken, Task>? Release { get; init; }

    /// <summary>
    /// Whether a restart may lose data that the start callback does not bring back. The test after a restart then gets a fresh topology.
    /// Default: only a server without <see cref="Remove"/> and <see cref="Release"/> loses data, namely what <c>OnStartedAsync</c> gave it.
    /// </summary>
    public bool LosesDataOnRestart { get; init; }

    /// <summary>
    /// Checks the server after each test. An exception fails that test, and the server is restarted for the next one. Default: no check.
    /// </summary>
    public Func<CancellationToken, Task>? Verify { get; init; }

    /// <summary>
    /// What the server has logged until it was ready, and <see cref="FollowLog"/> leaves out. A crash report takes no cause from these
    /// lines. Default: empty.
    /// </summary>
    public string StartupLog { get; init; } = "";

    /// <summary>Returns the address. The values may hold passwords.</summary>
    public override string ToString() => $"{nameof(StartedServer)} {{ {nameof(Endpoint)} = {Endpoint.Authority} }}";
}
