using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb.Agency;

/// <summary>
/// Applies each transaction at most once. When a response is lost, a suspended agent may still have the transaction in its buffers, so an
/// inquiry alone is not enough. So its id is first added to a list of abandoned transactions; every transaction requires that its own id is not
/// in that list.
/// </summary>
internal sealed class AgencyWriter(AgencyRequests requests)
{
    private const int MaxAbandonedIds = 1000;
    internal static readonly AgencyPath AbandonedIdsPath = "arango/.armadillo/abandoned";

    /// <summary>Writes and reads atomically.</summary>
    /// <returns>Whether it was applied, and the result of the query, or null if the response was lost.</returns>
    public async Task<(bool IsApplied, JsonNode? QueryResult)> TransactAsync(
        AgencyTransaction transaction, JsonArray query, CancellationToken cancellationToken)
    {
        const string Request = "POST /_api/agency/transact";
        var pending = new PendingTransaction(transaction);
        JsonNode? queryResult = null;
        await requests.RetryAsync(
            Request,
            async token =>
            {
                queryResult = null;
                await SettlePreviousAttemptAsync(pending, token).ConfigureAwait(false);
                if (pending.IsApplied)
                {
                    return AgencyAttempt.Completed;
                }

                var body = new JsonArray(pending.ToJson(), query.DeepClone());
                var attempt = await requests.SendAsync("transact", body, token).ConfigureAwait(false);
                if (attempt.Response is not { } response)
                {
                    pending.UnsettledId = attempt.MayHaveBeenApplied ? pending.UnsettledId : null;
                    return attempt;
                }

                (var index, queryResult) = ParseResponse(
                    Request, transaction, response, static answer => (ParseIndex(answer, 0), AgencyRequests.GetElement(answer, 1)));

                // The route transact answers as soon as the leader has appended the entry, which is lost when the leader is.
                if (index > 0 && await InquireAsync(pending.UnsettledId!, token).ConfigureAwait(false) == 0)
                {
                    return new AgencyAttempt(null, MayHaveBeenApplied: true, "its leader was lost before a majority had the transaction");
                }

                pending.IsApplied = index > 0;
                return attempt;
            },
            () => pending.UnsettledId,
            cancellationToken).ConfigureAwait(false);
        return (pending.IsApplied, queryResult?.DeepClone());
    }

    /// <summary>Sends several transactions in one request. When the answer is lost, those that were not applied are sent again.</summary>
    /// <returns>For each whether it was applied.</returns>
    public async Task<IReadOnlyList<bool>> WriteAsync(IReadOnlyList<AgencyTransaction> transactions, CancellationToken cancellationToken)
    {
        const string Request = "POST /_api/agency/write";
        var attempts = transactions.Select(transaction => new PendingTransaction(transaction)).ToList();
        if (attempts.Count == 0)
        {
            return [];
        }

        await requests.RetryAsync(
            Request,
            async token =>
            {
                foreach (var attempt in attempts)
                {
                    await SettlePreviousAttemptAsync(attempt, token).ConfigureAwait(false);
                }

                var open = attempts.Where(attempt => !attempt.IsApplied).ToList();
                if (open.Count == 0)
                {
                    return AgencyAttempt.Completed;
                }

                var body = new JsonArray([.. open.Select(attempt => attempt.ToJson())]);
                var result = await requests.SendAsync("write", body, token).ConfigureAwait(false);
                foreach (var (number, attempt) in open.Index())
                {
                    attempt.UnsettledId = result is { Response: null, MayHaveBeenApplied: true } ? attempt.UnsettledId : null;
                    attempt.IsApplied = result.Response is { } response && ParseResponse(
                        Request, attempt.Transaction, response, answer => (ParseIndex(answer["results"], number), null)).Index > 0;
                }

                return result;
            },
            () => attempts.Find(attempt => attempt.UnsettledId is not null)?.UnsettledId,
            cancellationToken).ConfigureAwait(false);
        return [.. attempts.Select(attempt => attempt.IsApplied)];
    }

    /// <summary>Returns the index of a transaction in the log; 0 when it was not applied.</summary>
    public async Task<long> InquireAsync(string id, CancellationToken cancellationToken)
    {
        const string Request = "POST /_api/agency/inquire";
        var response = await requests.RetryAsync(
            Request, token => requests.SendDirectlyAsync("inquire", new JsonArray(id), token), null, cancellationToken)
            .ConfigureAwait(false);
        return AgencyRequests.ParseResponse(Request, response, body => AgencyRequests.GetElement(body["results"], 0)!.GetValue<long>(), 404);
    }

    /// <exception cref="AgencyException">It is still unknown whether the transaction was applied.</exception>
    private async Task SettlePreviousAttemptAsync(PendingTransaction pending, CancellationToken cancellationToken)
    {
        try
        {
            pending.IsApplied |= pending.UnsettledId is { } id && await SettleAsync(id, cancellationToken).ConfigureAwait(false) > 0;
            pending.UnsettledId = null;
        }
        catch (AgencyException e)
        {
            throw new AgencyException(e.Message, e) { Response = e.Response, UnconfirmedWriteId = pending.UnsettledId };
        }
    }

    /// <summary>Ensures that a transaction can no longer be applied, and returns its index in the log; 0 when it was not applied.</summary>
    public async Task<long> SettleAsync(string id, CancellationToken cancellationToken)
    {
        const string Request = "POST /_api/agency/write";
        var transaction = new JsonArray(AgencyOperation.ToJson([AbandonedIdsPath.PushQueue(id, MaxAbandonedIds)]), AgencyPrecondition.ToJson([AbandonedIdsPath.Lacks(id)]));
        var response = await requests.RetryAsync(
            Request, token => requests.SendDirectlyAsync("write", new JsonArray(transaction.DeepClone()), token), null, cancellationToken)
            .ConfigureAwait(false);
        return response.Status is 200 or 412
            ? await InquireAsync(id, cancellationToken).ConfigureAwait(false)
            : throw AgencyRequests.CreateException(Request, response);
    }

    private static (long Index, JsonNode? QueryResult) ParseResponse(
        string request, AgencyTransaction transaction, ArangoResponse response, Func<JsonNode, (long Index, JsonNode? QueryResult)> parse)
    {
        var description = $"{request} of {string.Join("; ", transaction.Operations)}";
        var result = AgencyRequests.ParseResponse(description, response, parse, 412);
        if (result.Index <= 0 && response.Status != 412)
        {
            throw new AgencyException($"{description}: the agency cannot carry it out. Does another client hold a lock?") { Response = response };
        }

        return result;
    }

    /// <summary>If a precondition failed, the agency may return the conflicting values instead of an index.</summary>
    private static long ParseIndex(JsonNode? results, int number) =>
        AgencyRequests.GetElement(results, number) is JsonValue value && value.TryGetValue<long>(out var index) ? index : 0;

    /// <summary>One of several transactions while it is being sent.</summary>
    private sealed class PendingTransaction(AgencyTransaction transaction)
    {
        public AgencyTransaction Transaction => transaction;

        public bool IsApplied { get; set; }

        /// <summary>Its last id, when it is unknown whether it was applied.</summary>
        public string? UnsettledId { get; set; }

        /// <summary>Returns it with a new id.</summary>
        public JsonArray ToJson()
        {
            var id = UnsettledId = Guid.NewGuid().ToString();
            var preconditions = AgencyPrecondition.ToJson([.. transaction.Preconditions, AbandonedIdsPath.Lacks(id)]);
            return new JsonArray(AgencyOperation.ToJson(transaction.Operations), preconditions, id);
        }
    }
}
