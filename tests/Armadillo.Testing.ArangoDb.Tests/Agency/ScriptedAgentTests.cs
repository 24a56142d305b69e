using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Agency;

/// <summary>An agent that answers as arangod does in moments that are hard to bring about: each route has its answers in order.</summary>
public sealed class ScriptedAgentTests : IAsyncLifetime
{
    private readonly Lab _lab = new();
    private readonly HttpListener _listener = new();
    private readonly ConcurrentDictionary<string, ConcurrentQueue<(int Status, string? Body)>> _answers = new();
    private readonly ConcurrentQueue<string> _requests = new();
    private Task _serving = Task.CompletedTask;
    private ArangoAgency _arango = null!;

    public async Task InitializeAsync()
    {
        using (var lease = Armadillo.Testing.Network.PortLeases.LeaseFrom(21000))
        {
            _listener.Prefixes.Add($"http://127.0.0.1:{lease.Port}/");
            _listener.Start();
        }

        _serving = ServeAsync();
        var agent = InstanceSpec.ForExternal("agent-1", "agent", new Uri(_listener.Prefixes.Single())) with { Readiness = Condition.Tcp() };
        _arango = await _lab.Starter.StartAsync(Lab.Agency with { Agents = 1, Authentication = false, Adjust = topology => topology with { Instances = [agent], Gates = [] } });
    }

    public async Task DisposeAsync()
    {
        await _arango.DisposeAsync();
        _listener.Close();
        await _serving;
        await _lab.DisposeAsync();
    }

    [Fact]
    public async Task A_transaction_that_was_lost_with_its_leader_is_sent_again()
    {
        Answer("transact", "[5, {}]", "[8, {}]");
        Answer("inquire", (404, """{"results":[0],"inquired":true}"""), (404, """{"results":[0],"inquired":true}"""), (200, """{"results":[8],"inquired":true}"""));
        Answer("write", """{"results":[7]}""");

        Assert.True((await _arango.Agency.TransactAsync([(AgencyPath.Target / "x").Set(1)], [], ["arango/Target/x"])).IsApplied);

        Assert.Equal(["transact", "inquire", "write", "inquire", "transact", "inquire"], _requests.Where(route => route is "transact" or "inquire" or "write"));
    }

    [Fact]
    public async Task Of_several_transactions_only_those_that_were_lost_are_sent_again()
    {
        // The answer to the first request is lost. Both are then settled: the first one was applied, the second one was not.
        Answer("write", (408, "{}"), (200, """{"results":[6]}"""), (200, """{"results":[7]}"""), (200, """{"results":[8]}"""));
        Answer("inquire", (200, """{"results":[5],"inquired":true}"""), (404, """{"results":[0],"inquired":true}"""));

        Assert.Equal([true, true], await _arango.Agency.TransactAsync([new([(AgencyPath.Root / "x").Set(1)]), new([(AgencyPath.Root / "y").Set(1)])]));

        Assert.Equal(["write", "write", "inquire", "write", "inquire", "write"], _requests.Where(route => route is "inquire" or "write"));
    }

    [Fact]
    [Slow]
    public async Task A_single_agent_that_leaves_a_poll_without_an_answer_is_asked_again()
    {
        Answer("poll", (200, """{"result":{"commitIndex":1,"firstIndex":1,"readDB":[{"arango":{"x":1}}]}}"""), (0, null), (200, """{"result":{"commitIndex":2,"firstIndex":2,"log":[{"index":2,"query":{"/arango/x":{"op":"set","new":2}}}]}}"""));
        Answer("config", "{}");

        var values = new List<string>();
        await foreach (var change in _arango.Agency.WatchAsync("arango/x"))
        {
            values.Add($"{change.Value}");
            if (values.Count == 2)
            {
                break;
            }
        }

        Assert.Equal(["1", "2"], values);
        Assert.Contains("config", _requests);
    }

    private void Answer(string route, params string[] bodies) => Answer(route, [.. bodies.Select(body => (200, (string?)body))]);

    private void Answer(string route, params (int Status, string? Body)[] answers) => _answers[route] = new(answers);

    private async Task ServeAsync()
    {
        try
        {
            while (_listener.IsListening)
            {
                var context = await _listener.GetContextAsync();
                var route = context.Request.Url!.Segments[^1];
                _requests.Enqueue(route);
                var answer = _answers.TryGetValue(route, out var answers) && answers.TryDequeue(out var next) ? next : (Status: 500, Body: "{}");
                if (answer.Body is not null)
                {
                    context.Response.StatusCode = answer.Status;
                    context.Response.Close(Encoding.UTF8.GetBytes(answer.Body), willBlock: false);
                }
            }
        }
        catch (Exception e) when (e is HttpListenerException or ObjectDisposedException)
        {
            // The test has ended.
        }
    }
}
