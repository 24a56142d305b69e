namespace Armadillo.Testing.Callbacks;

/// <summary>
/// Calls user code so that it can only fail the step that it belongs to: it runs on a thread pool thread, and when it
/// neither returns in time nor observes its token, it is abandoned.
/// </summary>
internal static class Callback
{
    /// <param name="name">Names the code in the message, for example <c>The seed step 'schema'</c>.</param>
    /// <param name="code">The code; its token is cancelled when the deadline passes.</param>
    /// <param name="deadline">When it must have returned.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="TimeoutException">It did not return in time.</exception>
    public static async Task<T> RunAsync<T>(string name, Func<CancellationToken, Task<T>> code, Deadline deadline, CancellationToken cancellationToken)
    {
        using var timeoutSource = deadline.CreateTokenSource(cancellationToken);
        var token = timeoutSource.Token;
        try
        {
            return await Task.Run(() => code(token), CancellationToken.None).WaitAsync(token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (token.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"{name} did not return in time.", e);
        }
    }

    /// <inheritdoc cref="RunAsync{T}(string, Func{CancellationToken, Task{T}}, Deadline, CancellationToken)"/>
    public static Task RunAsync(string name, Func<CancellationToken, Task> code, Deadline deadline, CancellationToken cancellationToken) =>
        RunAsync(name, WithResult(code), deadline, cancellationToken);

    /// <inheritdoc cref="RunAsync{T}(string, Func{CancellationToken, Task{T}}, Deadline, CancellationToken)"/>
    public static Task<T> RunAsync<T>(string name, Func<T> code, Deadline deadline, CancellationToken cancellationToken) =>
        RunAsync(name, _ => Task.FromResult(code()), deadline, cancellationToken);

    /// <summary>Lets code that returns nothing run where a result is expected.</summary>
    public static Func<CancellationToken, Task<bool>> WithResult(Func<CancellationToken, Task> code) => async token =>
    {
        await code(token).ConfigureAwait(false);
        return true;
    };
}
