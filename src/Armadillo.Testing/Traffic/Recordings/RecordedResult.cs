namespace Armadillo.Testing.Recordings.Results;

/// <summary>What an action has returned and sent. Get one from <c>RecordWithResultAsync</c>.</summary>
/// <typeparam name="T">The type of the result.</typeparam>
/// <param name="Result">The result of the action.</param>
/// <param name="Recording">Its statements.</param>
public sealed record RecordedResult<T>(T Result, RequestRecording Recording);

internal static class RecordedResult
{
    /// <summary>Records an action, and keeps its result.</summary>
    public static async Task<RecordedResult<T>> KeepAsync<T>(Func<Task<T>> action, Func<Func<Task>, Task<RequestRecording>> record)
    {
        ArgumentNullException.ThrowIfNull(action);
        T result = default!;
        var recording = await record(async () => result = await action().ConfigureAwait(false)).ConfigureAwait(false);
        return new RecordedResult<T>(result, recording);
    }
}
