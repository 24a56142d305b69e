using Polly;
using Polly.Retry;

namespace Armadillo.Testing.Instances;

/// <summary>Builds the retry pipelines for failed starts and crashed instances. Each delay is twice the previous one.</summary>
internal static class RestartPipelines
{
    /// <param name="policy">Maximum number of attempts and their pauses; at least 1 attempt.</param>
    /// <param name="time">Clock that measures the delays.</param>
    /// <param name="onRetry">Called before each pause with the number of the attempt, the error and the pause.</param>
    /// <param name="mayRetry">Decides after each crash whether one more attempt may follow. Default: the limit of the policy does.</param>
    public static ResiliencePipeline Build(
        RestartPolicy policy, TimeProvider time, Func<int, Exception, TimeSpan, Task> onRetry, Func<bool>? mayRetry = null) =>
        new ResiliencePipelineBuilder { TimeProvider = time }
            .AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = mayRetry is not null
                    ? new PredicateBuilder().Handle<InstanceCrashedException>(_ => mayRetry())
                    : new PredicateBuilder().Handle<InstanceCrashedException>().Handle<WaitTimeoutException>()
                        .Handle<ProcessLaunchException>(),
                MaxRetryAttempts = mayRetry is null ? policy.Limit : int.MaxValue,
                BackoffType = DelayBackoffType.Exponential,
                Delay = policy.FirstDelay,
                MaxDelay = policy.MaxDelay,
                OnRetry = arguments => new ValueTask(onRetry(arguments.AttemptNumber + 1, arguments.Outcome.Exception!, arguments.RetryDelay)),
            })
            .Build();
}
