using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Armadillo.Testing.CallSites;
using CallSite = Armadillo.Testing.CallSites.CallSite;

namespace Armadillo.Testing.Sweeps.Tests.CallSites;

/// <summary>Runs an action once while a sweep listens, and collects the lines that the action expects.</summary>
internal sealed class SentLines(SystemFixture system)
{
    public const string Unknown = "unknown";

    public List<string> Expected { get; } = [];

    public static string Label([CallerFilePath] string file = "", [CallerLineNumber] int line = 0) => $"{Path.GetFileName(file)}:{line}";

    /// <summary>Expects requests from the calling line. The token lets the call stand in the statement that sends them.</summary>
    public CancellationToken Here(int count = 1, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        Expected.AddRange(Enumerable.Repeat(Label(file, line), count));
        return CancellationToken.None;
    }

    /// <summary>Expects a request from the calling line, and passes an argument on.</summary>
    public T Here<T>(T argument, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        Expected.Add(Label(file, line));
        return argument;
    }

    public async Task<List<WireRequest>> RecordAsync(Func<Task> action)
    {
        var servers = new SweptServers([new SweptFixture(system.Topology, "system")]);
        var host = new SweepHost(servers, _ => Task.CompletedTask, _ => { }, CancellationToken.None)
        {
            AdviceOnObserving = "",
            Invariant = null,
            Arrange = null,
        };
        await using var session = await SweepSession.BeginAsync(host, new SweepSubject([_ => action()], Application: null, Rules: null));
        if ((await session.Actions.RunAsync(0)).Exception is { } failure)
        {
            ExceptionDispatchInfo.Throw(failure);
        }

        // Npgsql reads the types of the server on its first connection.
        return [.. session.ListRequests().Select(logged => logged.Request)
            .Where(request => !request.Text.Contains("version()", StringComparison.Ordinal))];
    }

    public async Task AssertSendersAsync(Func<Task> action)
    {
        var requests = await RecordAsync(action);
        var senders = requests.ConvertAll(request => request.Site is { } site ? new CallSite(site.Sender).Label : Unknown);
        Assert.True(
            Expected.SequenceEqual(senders),
            $"Expected {string.Join(", ", Expected)}, but got:\n{string.Join('\n', senders.Zip(requests.Select(sent => sent.Text)))}");
    }
}
