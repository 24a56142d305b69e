using System.Net;
using Armadillo.Testing.ArangoDb.Authentication;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Tests.Topologies;

public sealed class SingleServerTests : IAsyncLifetime
{
    private readonly Lab _lab = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Fact]
    public async Task It_starts_answers_and_stops_cleanly_without_leaving_files()
    {
        var single = await _lab.Starter.StartAsync(Lab.SingleServer);
        var process = single.Server.Instance.LastProcess!.Value;

        Assert.True(RunningProcess.IsRunning(process));
        Assert.Equal("SINGLE", (await single.Server.GetAsync("/_admin/server/role"))["role"]!.ToString());
        var stop = await single.StopAsync();

        Assert.True(stop.IsClean, string.Join('\n', stop.Instances));
        Assert.Equal(0, Assert.Single(stop.Instances).Exit!.ExitCode);
        Assert.False(RunningProcess.IsRunning(process));
        Assert.True(RunningProcess.IsPortFree(single.Server.Endpoint.Port));
        Assert.Empty(Directory.EnumerateFileSystemEntries(_lab.Root));
    }

    [Fact]
    [Slow]
    public async Task Its_metrics_are_available_by_name_and_a_heap_profile_is_skipped()
    {
        await using var single = await _lab.Starter.StartAsync(Lab.SingleServer);

        var metrics = await single.Server.GetMetricsAsync();
        var refusal = await Assert.ThrowsAsync<TestSkippedException>(() => single.Server.WriteHeapProfileAsync());

        Assert.Contains(metrics, metric => metric.Key.StartsWith("arangodb_", StringComparison.Ordinal) && metric.Value > 0);
        Assert.Contains("a build without memory profiling", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Emulator)]
    public async Task The_metrics_of_version_4_are_read()
    {
        await using var lab = new Lab();
        await using var single = await lab.Starter.StartAsync(new SingleServerSpec { Arangod = Arangod.Emulator("4.0.0") });

        Assert.NotEmpty(await single.Server.GetMetricsAsync());
    }

    [Fact]
    public async Task Requests_without_a_valid_token_are_answered_with_401()
    {
        await using var single = await _lab.Starter.StartAsync(Lab.SingleServer);
        var token = await File.ReadAllTextAsync(single.TokenFile!);

        Assert.Equal(HttpStatusCode.Unauthorized, await GetStatusAsync(single.Server.Endpoint, null));
        Assert.Equal(HttpStatusCode.Unauthorized, await GetStatusAsync(single.Server.Endpoint, token[..^4] + "AAAA"));
        Assert.Equal(HttpStatusCode.OK, await GetStatusAsync(single.Server.Endpoint, token));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(single.TokenFile!));
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Process)]
    [Slow]
    public async Task Its_secret_appears_neither_in_the_process_table_nor_in_any_log()
    {
        var directory = "";
        string[] secrets = [];
        await using (var single = await _lab.Starter.StartAsync(Lab.SingleServer))
        {
            directory = single.Topology.Workspace.Directory;
            single.Topology.Workspace.Keep("the test reads it");
            secrets = [await File.ReadAllTextAsync(single.TokenFile!), await File.ReadAllTextAsync(Path.Combine(directory, "jwt-secret"))];
            var pid = single.Server.Instance.ProcessId;
            Assert.All(secrets, s => Assert.DoesNotContain(s, File.ReadAllText($"/proc/{pid}/cmdline"), StringComparison.Ordinal));
            Assert.All(secrets, s => Assert.DoesNotContain(s, File.ReadAllText($"/proc/{pid}/environ"), StringComparison.Ordinal));
        }

        var logs = Directory.EnumerateFiles(directory, "*.log", SearchOption.AllDirectories).Append(Path.Combine(directory, "events.jsonl")).ToList();
        Assert.True(logs.Count >= 3, string.Join('\n', logs));
        Assert.All(logs, log => Assert.All(secrets, s => Assert.DoesNotContain(s, File.ReadAllText(log), StringComparison.Ordinal)));
    }

    [Fact]
    [Slow]
    public async Task Tokens_are_checked_against_the_configured_secret_file()
    {
        await using var single = await _lab.Starter.StartAsync(Lab.SingleServer with { JwtSecretFile = _lab.Write("given", "a shared secret\n") });

        Assert.Equal(200, (await single.Server.SendAsync(HttpMethod.Get, "/_api/version")).Status);
        Assert.Equal(HttpStatusCode.OK, await GetStatusAsync(single.Server.Endpoint, Token()));
        Assert.Null(single.TokenFile);

        static string Token() => TopologySecrets.CreateToken("a shared secret");
    }

    [Fact]
    [Slow]
    public async Task A_spec_that_is_started_twice_gives_each_topology_its_own_token()
    {
        var spec = Lab.SingleServer.ToTopologySpec();
        await using var one = await _lab.TopologyStarter.StartAsync(spec);
        await using var other = await _lab.TopologyStarter.StartAsync(spec);

        var (first, second) = (new ArangoSingleServer(one, TimeProvider.System), new ArangoSingleServer(other, TimeProvider.System));

        Assert.NotEqual(first.Token, second.Token);
        Assert.Equal(200, (await first.Server.SendAsync(HttpMethod.Get, "/_api/version")).Status);
        Assert.Equal(200, (await second.Server.SendAsync(HttpMethod.Get, "/_api/version")).Status);
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("from option", "ignored")]
    [InlineData("", "from environment")]
    [Slow]
    public async Task The_code_under_test_can_connect_with_HttpClient_or_with_user_and_password(string option, string variable)
    {
        await using var single = await _lab.Starter.StartAsync(Lab.SingleServer with
        {
            Options = option.Length > 0 ? Lab.SingleServer.Options.With("database.password", option) : Lab.SingleServer.Options,
            Environment = new Dictionary<string, string> { ["ARANGODB_DEFAULT_ROOT_PASSWORD"] = variable },
        });

        Assert.Equal(option.Length > 0 ? option : variable, single.Server.Password);
        Assert.Equal(single.Server.Password, single.Server.Instance.Access["password"]);
        Assert.Equal(HttpStatusCode.OK, (await single.Server.HttpClient.GetAsync("/_api/version")).StatusCode);
        using var client = new HttpClient { BaseAddress = single.Server.Endpoint };
        var credentials = Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes($"{single.Server.User}:{single.Server.Password}"));
        client.DefaultRequestHeaders.Authorization = new("Basic", credentials);
        Assert.Equal(HttpStatusCode.OK, (await client.GetAsync("/_db/_system/_api/version")).StatusCode);
    }

    [Fact]
    [Slow]
    public async Task A_request_to_a_stopped_server_fails_at_once_with_its_name_and_state()
    {
        await using var single = await _lab.Starter.StartAsync(Lab.SingleServer);
        await single.Server.StopAsync();

        var error = await Assert.ThrowsAsync<ArangoRequestException>(() => single.Server.GetAsync("/_api/version"));

        Assert.Equal("GET /_api/version was not sent. single-1 is stopped; RestartAsync starts it.", error.Message);
    }

    [Fact]
    [Slow]
    public async Task A_request_to_a_suspended_server_fails_after_the_multiplied_timeout_with_its_name_and_state()
    {
        await using var hurried = new Lab(timeoutMultiplier: 0.1);
        await using var single = await hurried.Starter.StartAsync(Lab.SingleServer with { StartTimeout = TimeSpan.FromMinutes(10) });
        await single.Server.SuspendAsync();

        var error = await Assert.ThrowsAsync<ArangoRequestException>(() => single.Server.GetAsync("/_api/version"));

        Assert.StartsWith(
            "GET /_api/version at single-1 got no answer within 1.5 s. single-1 is suspended; it answers again after ResumeAsync.",
            error.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task Without_authentication_no_token_is_needed()
    {
        await using var single = await _lab.Starter.StartAsync(Lab.SingleServer with { Authentication = false });

        Assert.Null(single.TokenFile);
        Assert.Equal(HttpStatusCode.OK, await GetStatusAsync(single.Server.Endpoint, null));
    }

    [Fact]
    [Slow]
    public async Task It_uses_TLS_when_a_key_file_is_configured()
    {
        await using var single = await _lab.Starter.StartAsync(Lab.SingleServer with { TlsKeyFile = _lab.WriteCertificate() });

        Assert.Equal("https", single.Server.Endpoint.Scheme);
        Assert.Equal("SINGLE", (await single.Server.GetAsync("/_admin/server/role"))["role"]!.ToString());
        var plain = new UriBuilder(single.Server.Endpoint) { Scheme = "http" }.Uri;
        await Assert.ThrowsAsync<HttpRequestException>(() => GetStatusAsync(plain, null));
    }

    [Fact]
    public async Task A_restart_keeps_the_port_and_starts_a_new_process()
    {
        await using var single = await _lab.Starter.StartAsync(Lab.SingleServer);
        var first = single.Server.Instance.LastProcess!.Value;
        var endpoint = single.Server.Endpoint;

        await single.Server.RestartAsync();

        Assert.False(RunningProcess.IsRunning(first));
        Assert.NotEqual(first, single.Server.Instance.LastProcess);
        Assert.Equal(endpoint, single.Server.Endpoint);
        Assert.Equal(InstanceState.Running, single.Server.State);
        Assert.Equal(HttpStatusCode.OK, await GetStatusAsync(endpoint, await File.ReadAllTextAsync(single.TokenFile!)));
    }

    private static async Task<HttpStatusCode> GetStatusAsync(Uri endpoint, string? token)
    {
        using var client = LoopbackHttp.CreateClient();
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(endpoint, "/_api/version"));
        if (token is not null)
        {
            request.Headers.Authorization = new("bearer", token);
        }

        using var answer = await client.SendAsync(request);
        return answer.StatusCode;
    }
}
