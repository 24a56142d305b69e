using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Agency;

/// <summary>
/// Sends requests to the leading agent, starting with the last known leader. Redirects are followed to agents of this topology only.
/// </summary>
/// <remarks>
/// The manuals of 3.11 to 4.0 do not describe these routes. Sources: the manual of 3.9, and RestAgencyHandler.cpp of about 3.8.
/// </remarks>
internal sealed class AgencyRequests(Topology topology, IReadOnlyList<ArangoServer> agents, TimeSpan timeout, TimeProvider time)
{
    private const int MaxRedirects = 5;

    /// <summary>A suspended or isolated agent does not answer; after this time the next agent is asked.</summary>
    /// <remarks>The client of the servers applies the timeout multiplier.</remarks>
    private static readonly TimeSpan _attemptTimeout = TimeSpan.FromSeconds(5);

    private volatile ArangoServer? _nextAgent = agents.Count > 0 ? agents[0] : null;
    private readonly AgentCancellation _agentCancellation = new(topology);
    private ArangoServer? _loggedLeader;

    /// <summary>Whether failure points can select its reads and writes. Default: false, for the library's own work.</summary>
    public bool IsForTests { get; init; }

    public ArangoServer Leader
    {
        set => _nextAgent = value;
    }

    /// <summary>Sends a request that may be repeated, until the agency answers it.</summary>
    /// <param name="route">Last part of the path.</param>
    /// <param name="body">The body.</param>
    /// <param name="parse">Reads the answer. Throws <see cref="FormatException"/> or <see cref="InvalidOperationException"/> when its format differs.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <exception cref="AgencyException">The agency did not answer in time, refused, or gave an unexpected answer.</exception>
    public async Task<T> PostAsync<T>(string route, JsonNode body, Func<JsonNode, T> parse, CancellationToken cancellationToken)
    {
        var request = $"POST /_api/agency/{route}";
        return ParseResponse(request, await RetryAsync(request, token => SendAsync(route, body, token), null, cancellationToken).ConfigureAwait(false), parse);
    }

    /// <summary>Sends a GET request that the agency may hold for up to <paramref name="pollTimeout"/>.</summary>
    /// <inheritdoc cref="PostAsync"/>
    public async Task<T> GetAsync<T>(string route, TimeSpan pollTimeout, Func<JsonNode, T> parse, CancellationToken cancellationToken)
    {
        var path = $"/_api/agency/{route}";
        return ParseResponse($"GET {path}", await RetryAsync(
            $"GET {path}", token => SendAsync(HttpMethod.Get, path, null, pollTimeout + _attemptTimeout, token), null, cancellationToken).ConfigureAwait(false), parse);
    }

    /// <summary>Waits for news of the agency's log. Returns <see langword="null"/> when there are none in <paramref name="pollTimeout"/>.</summary>
    /// <inheritdoc cref="PostAsync"/>
    public async Task<T?> PollAsync<T>(string route, TimeSpan pollTimeout, Func<JsonNode, T> parse, CancellationToken cancellationToken)
        where T : class
    {
        if (agents is [{ State: InstanceState.Running } agent] && pollTimeout > TimeSpan.Zero)
        {
            // A single agent does not answer a poll whose time is over. That it still answers others shows that there is nothing new.
            var path = $"/_api/agency/{route}";
            var attempt = await SendAsync(HttpMethod.Get, path, null, pollTimeout, cancellationToken).ConfigureAwait(false);
            return attempt.Response is { } response ? ParseResponse($"GET {path}", response, parse)
                : await GetAsync<T?>("config", TimeSpan.Zero, static _ => null, cancellationToken).ConfigureAwait(false);
        }

        return await GetAsync(route, pollTimeout, parse, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Retries with increasing delays until there is an answer, for the agency's timeout, within the test and the run.</summary>
    /// <param name="request">The request in words.</param>
    /// <param name="attemptAsync">Sends it once.</param>
    /// <param name="getUnconfirmedWriteId">Returns the id of a write whose result is unknown.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <exception cref="AgencyException">There was no answer in time.</exception>
    public async Task<ArangoResponse> RetryAsync(
        string request, Func<CancellationToken, Task<AgencyAttempt>> attemptAsync, Func<string?>? getUnconfirmedWriteId, CancellationToken cancellationToken)
    {
        var deadline = topology.GetDeadline(timeout);
        if (deadline.HasPassed)
        {
            throw new AgencyException($"The time of the run (RunTimeout) or of the test is over, so {request} was not sent.")
            {
                UnconfirmedWriteId = getUnconfirmedWriteId?.Invoke(),
            };
        }

        using var timeoutSource = deadline.CreateTokenSource(cancellationToken);
        var lastAttempt = default(AgencyAttempt);
        try
        {
            return (await RetryPipelines.CreateRetryUntil<AgencyAttempt>(static attempt => attempt.Response is not null, time).ExecuteAsync(
                async token => lastAttempt = await attemptAsync(token).ConfigureAwait(false), timeoutSource.Token).ConfigureAwait(false)).Response!;
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new AgencyException(
                $"{request}: no agent served it in time (ArangoDb:AgencyTimeout). The agents are: {string.Join(", ", agents)}. "
                    + $"Last answer: {lastAttempt.Problem ?? "none"}",
                e)
            {
                UnconfirmedWriteId = getUnconfirmedWriteId?.Invoke(),
            };
        }
    }

    public async Task<AgencyAttempt> SendAsync(string route, JsonNode body, CancellationToken cancellationToken)
    {
        if (!IsForTests || agents.All(agent => agent.Instance.FindFailurePointLink() is null))
        {
            return await SendDirectlyAsync(route, body, cancellationToken).ConfigureAwait(false);
        }

        // Finds the leader first. Otherwise a point would act on a follower, and count the redirected request again.
        var anyRead = new JsonArray(TransientStore.ToPathArray([AgencyWriter.AbandonedIdsPath]));
        if (await SendDirectlyAsync("read", anyRead, cancellationToken).ConfigureAwait(false) is { Response: null } failed)
        {
            return failed with { MayHaveBeenApplied = false };
        }

        var path = $"/_api/agency/{route}";
        return await SendAsync(
            $"POST {path}",
            (agent, token) => agent.SendForTestAsync(HttpMethod.Post, path, body, _attemptTimeout, token),
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sends a request that no failure point selects.</summary>
    public Task<AgencyAttempt> SendDirectlyAsync(string route, JsonNode body, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Post, $"/_api/agency/{route}", body, _attemptTimeout, cancellationToken);

    public static AgencyException CreateException(string request, ArangoResponse response) => new($"{request}: {response}") { Response = response };

    /// <inheritdoc cref="PostAsync"/>
    public static T ParseResponse<T>(string request, ArangoResponse response, Func<JsonNode, T> parse, params ReadOnlySpan<int> acceptedStatuses)
    {
        if (!response.IsSuccess && !acceptedStatuses.Contains(response.Status))
        {
            throw CreateException(request, response);
        }

        try
        {
            return parse(JsonNode.Parse(response.Body) ?? throw new FormatException("it is null"));
        }
        catch (Exception e) when (e is JsonException or FormatException or InvalidOperationException)
        {
            var beginning = response.Body.Length > 200 ? $"{response.Body[..200]}…" : response.Body;
            throw new AgencyException($"{request}: the answer cannot be read ({e.Message}). It begins with: {beginning}", e)
            {
                Response = response,
            };
        }
    }

    /// <summary>Returns an element of an array in an answer.</summary>
    /// <exception cref="FormatException">There is none.</exception>
    public static JsonNode? GetElement(JsonNode? array, int index) => array is JsonArray items && items.Count > index
        ? items[index]
        : throw new FormatException($"there is no array with an element {index}");

    private Task<AgencyAttempt> SendAsync(
        HttpMethod method, string path, JsonNode? body, TimeSpan timeout, CancellationToken cancellationToken) =>
        SendAsync($"{method} {path}", (agent, token) => agent.SendAsync(method, path, body, timeout, token), cancellationToken);

    private async Task<AgencyAttempt> SendAsync(
        string request, Func<ArangoServer, CancellationToken, Task<ArangoResponse>> sendAsync, CancellationToken cancellationToken)
    {
        if (topology.State == TopologyState.Stopped)
        {
            throw new AgencyException($"{request} was not sent, because topology '{topology.Name}' has stopped.");
        }

        if (_nextAgent is null)
        {
            throw new TestSkippedException("the agents of this deployment cannot be reached, or accept no users; its agency needs the JWT secret (JwtSecretFile)");
        }

        var agent = _nextAgent.State == InstanceState.Running ? _nextAgent : agents.FirstOrDefault(a => a.State == InstanceState.Running) ?? _nextAgent;
        for (var hops = 0; hops < MaxRedirects; hops++)
        {
            try
            {
                using var linkedSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _agentCancellation.GetToken(agent));
                var response = await sendAsync(agent, linkedSource.Token).ConfigureAwait(false);
                if (response.Status != 307)
                {
                    LogLeaderChange(agent, response);
                    return Classify(agent, response);
                }

                if (agents.FirstOrDefault(a => a.Instance.PeerEndpoint!.Authority == response.Location?.Authority) is not { } leader)
                {
                    return FailOver(agent, $"{agent.Name} redirects to {response.Location}, which is no agent of this topology", mayHaveBeenApplied: false);
                }

                if (leader.State is InstanceState.Suspended or InstanceState.Stopped)
                {
                    return FailOver(agent, $"{agent.Name} still follows {leader.Name}, which is {leader.State.ToString().ToLowerInvariant()}", mayHaveBeenApplied: false);
                }

                _nextAgent = agent = leader;
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                return FailOver(agent, $"{agent.Name} became {agent.State.ToString().ToLowerInvariant()}", mayHaveBeenApplied: true);
            }
            catch (ArangoRequestException e) when (e.InnerException is HttpRequestException { HttpRequestError: HttpRequestError.ConfigurationLimitExceeded })
            {
                throw new AgencyException(e.Message, e);
            }
            catch (ArangoRequestException e)
            {
                return FailOver(agent, e.Message, mayHaveBeenApplied: e.InnerException is not HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError });
            }
        }

        return FailOver(agent, $"more than {MaxRedirects} redirects", mayHaveBeenApplied: false);
    }

    private AgencyAttempt Classify(ArangoServer agent, ArangoResponse response) => response.Status switch
    {
        // An agent that is not the leader answers with only a message. One that lost leadership during the commit adds an error number.
        503 => FailOver(agent, $"{agent.Name}: {response}", mayHaveBeenApplied: response.ErrorNumber is not null),
        408 => FailOver(agent, $"{agent.Name}: {response}", mayHaveBeenApplied: true),
        _ => new AgencyAttempt(response, MayHaveBeenApplied: true, null),
    };

    /// <summary>Adds a change of the leader to the event log.</summary>
    private void LogLeaderChange(ArangoServer agent, ArangoResponse response)
    {
        if (response.IsSuccess && Interlocked.Exchange(ref _loggedLeader, agent) is { } previousLeader && previousLeader != agent)
        {
            topology.Events.Append(new Note($"leads the agency after {previousLeader.Name}") { Instance = agent.Name });
        }
    }

    /// <summary>Creates the result of a failed attempt, and lets the next one go to another agent.</summary>
    private AgencyAttempt FailOver(ArangoServer agent, string problem, bool mayHaveBeenApplied)
    {
        _nextAgent = agents[(agents.ToList().IndexOf(agent) + 1) % agents.Count];
        return new AgencyAttempt(null, mayHaveBeenApplied, problem);
    }
}

/// <summary>Result of sending a request once.</summary>
/// <param name="Response">The agency's answer; null when the request must be repeated.</param>
/// <param name="MayHaveBeenApplied">Whether an agent may have applied it.</param>
/// <param name="Problem">Why there is no answer.</param>
internal readonly record struct AgencyAttempt(ArangoResponse? Response, bool MayHaveBeenApplied, string? Problem)
{
    /// <summary>Ends the retries when no further request is necessary.</summary>
    public static AgencyAttempt Completed { get; } = new(new ArangoResponse(200, "", null), MayHaveBeenApplied: true, null);
}

/// <summary>Cancels pending requests to an agent that stops running: a suspended one would hold them until they time out.</summary>
internal sealed class AgentCancellation
{
    private readonly ConcurrentDictionary<string, CancellationTokenSource> _cancellationSources = new(StringComparer.Ordinal);

    public AgentCancellation(Topology topology) => topology.Events.Subscribe(e =>
    {
        if (e is InstanceStateChanged { From: nameof(InstanceState.Running), Instance: { } name } && _cancellationSources.TryRemove(name, out var source))
        {
            source.Cancel();
        }
    });

    /// <summary>Returns a token that is cancelled when the agent is no longer running.</summary>
    public CancellationToken GetToken(ArangoServer agent) => _cancellationSources.GetOrAdd(agent.Name, static _ => new CancellationTokenSource()).Token;
}
