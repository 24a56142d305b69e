using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.Recordings.Results;

/// <summary>Records an action that has a result.</summary>
public static class RecordedResultExtensions
{
    /// <summary>Records an action as <c>RecordRequestsAsync</c> does, and also returns its result.</summary>
    /// <inheritdoc cref="RequestRecordingExtensions.RecordRequestsAsync(ITopologyFixture, Func{Task}, RecordingOptions)"
    /// path="/param|/exception"/>
    public static Task<RecordedResult<T>> RecordWithResultAsync<T>(
        this ITopologyFixture target, Func<Task<T>> action, RecordingOptions? options = null) =>
        KeepResultAsync(action, run => target.RecordRequestsAsync(run, options));

    /// <summary>Records an action as <c>RecordRequestsAsync</c> does, and also returns its result.</summary>
    /// <inheritdoc cref="RequestRecordingExtensions.RecordRequestsAsync(ITopologyFixture, Func{Task}, RecordingOptions)"
    /// path="/param|/exception"/>
    public static Task<RecordedResult<T>> RecordWithResultAsync<T>(
        this Topology target, Func<Task<T>> action, RecordingOptions? options = null) =>
        KeepResultAsync(action, run => target.RecordRequestsAsync(run, options));

    /// <summary>Records an action as <c>RecordRequestsAsync</c> does, and also returns its result.</summary>
    /// <inheritdoc cref="RequestRecordingExtensions.RecordRequestsAsync(ITopologyFixture, Func{Task}, RecordingOptions)"
    /// path="/param|/exception"/>
    public static Task<RecordedResult<T>> RecordWithResultAsync<T>(
        this Instance target, Func<Task<T>> action, RecordingOptions? options = null) =>
        KeepResultAsync(action, run => target.RecordRequestsAsync(run, options));

    /// <summary>Records an action as <c>RecordRequestsAsync</c> does, and also returns its result.</summary>
    /// <inheritdoc cref="RequestRecordingExtensions.RecordRequestsAsync(ITopologyFixture, Func{Task}, RecordingOptions)"
    /// path="/param|/exception"/>
    public static Task<RecordedResult<T>> RecordWithResultAsync<T>(
        this IRecordableResource target, Func<Task<T>> action, RecordingOptions? options = null) =>
        KeepResultAsync(action, run => target.RecordRequestsAsync(run, options));

    private static async Task<RecordedResult<T>> KeepResultAsync<T>(Func<Task<T>> action, Func<Func<Task>, Task<RequestRecording>> record)
    {
        ArgumentNullException.ThrowIfNull(action);
        T result = default!;
        var recording = await record(async () => result = await action().ConfigureAwait(false)).ConfigureAwait(false);
        return new RecordedResult<T>(result, recording);
    }
}
