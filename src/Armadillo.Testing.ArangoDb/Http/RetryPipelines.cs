using Polly;
using Polly.Retry;
using Polly.Timeout;

namespace Armadillo.Testing.ArangoDb.Http;

/// <summary>The retry policies of this kit.</summary>
internal static class RetryPipelines
{
    /// <summary>Retries without a time limit until the result is accepted. An exception ends the retries.</summary>
    public static ResiliencePipeline<T> CreateRetryUntil<T>(Func<T, bool> isAccepted, TimeProvider time) =>
        new ResiliencePipelineBuilder<T> { TimeProvider = time }.AddRetry(CreateRetryOptions(new PredicateBuilder<T>().HandleResult(result => !isAccepted(result)))).Build();

    /// <summary>Sends a request that may be repeated, for up to 15 s while nothing listens, connections break or the server says that it is starting.</summary>
    /// <param name="request">The request in words.</param>
    /// <param name="describeState">Describes the server at the time of the timeout.</param>
    /// <param name="sendAsync">Sends the request once.</param>
    /// <param name="time">Measures the time.</param>
    /// <param name="timeoutMultiplier">For the 15 s.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="ArangoRequestException">There was no answer in time.</exception>
    public static async Task<ArangoResponse> SendAsync(
        string request,
        Func<string> describeState,
        Func<CancellationToken, Task<ArangoResponse>> sendAsync,
        TimeProvider time,
        double timeoutMultiplier,
        CancellationToken cancellationToken)
    {
        var shouldRetry = new PredicateBuilder<ArangoResponse>().Handle<ArangoRequestException>().HandleResult(r => r.Status == 503);
        var pipeline = new ResiliencePipelineBuilder<ArangoResponse> { TimeProvider = time }
            .AddTimeout(TimeSpan.FromSeconds(15) * timeoutMultiplier)
            .AddRetry(CreateRetryOptions(shouldRetry))
            .Build();
        var lastError = "";
        ArangoResponse? lastResponse = null;
        try
        {
            return await pipeline.ExecuteAsync(
                async token =>
                {
                    lastResponse = null;
                    try
                    {
                        return lastResponse = await sendAsync(token).ConfigureAwait(false);
                    }
                    catch (ArangoRequestException e)
                    {
                        lastError = $" Last error: {e.Message}";
                        throw;
                    }
                },
                cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutRejectedException e) when (lastResponse is not null)
        {
            throw new ArangoRequestException($"{request} was refused for {e.Timeout.TotalSeconds:0.#} s: {lastResponse}", e) { Response = lastResponse };
        }
        catch (TimeoutRejectedException e)
        {
            throw new ArangoRequestException(
                $"{request} got no answer within {e.Timeout.TotalSeconds:0.#} s. {describeState()} TimeoutMultiplier scales this limit."
                    + lastError,
                e);
        }
    }

    private static RetryStrategyOptions<T> CreateRetryOptions<T>(PredicateBuilder<T> shouldRetry) => new()
    {
        ShouldHandle = shouldRetry,
        MaxRetryAttempts = int.MaxValue,
        BackoffType = DelayBackoffType.Exponential,
        Delay = TimeSpan.FromMilliseconds(25),
        MaxDelay = TimeSpan.FromMilliseconds(500),
        UseJitter = true,
    };
}
