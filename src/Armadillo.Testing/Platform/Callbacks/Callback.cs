using System.Globalization;
using Armadillo.Testing.Kits;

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
    /// <param name="setting">What sets the deadline; null when no setting does.</param>
    /// <exception cref="TimeoutException">It did not return in time.</exception>
    public static async Task<T> RunAsync<T>(
        string name, Func<CancellationToken, Task<T>> code, Deadline deadline, CancellationToken cancellationToken, string? setting = null)
    {
        var seconds = deadline.Remaining.TotalSeconds;
        using var timeoutSource = deadline.CreateTokenSource(cancellationToken);
        var token = timeoutSource.Token;
        try
        {
            return await Task.Run(() => code(token), CancellationToken.None).WaitAsync(token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (token.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            var source = setting is null ? "" : $" ({setting})";
            throw new TimeoutException(
                string.Create(CultureInfo.InvariantCulture, $"{name} did not return within {seconds:0.#} s{source}."), e);
        }
    }

    /// <inheritdoc cref="RunAsync{T}(string, Func{CancellationToken, Task{T}}, Deadline, CancellationToken, string)"/>
    public static Task RunAsync(
        string name, Func<CancellationToken, Task> code, Deadline deadline, CancellationToken cancellationToken, string? setting = null) =>
        RunAsync(name, WithResult(code), deadline, cancellationToken, setting);

    /// <inheritdoc cref="RunAsync{T}(string, Func{CancellationToken, Task{T}}, Deadline, CancellationToken, string)"/>
    public static Task<T> RunAsync<T>(string name, Func<T> code, Deadline deadline, CancellationToken cancellationToken) =>
        RunAsync(name, _ => Task.FromResult(code()), deadline, cancellationToken);

    /// <summary>Lets code that returns nothing run where a result is expected.</summary>
    public static Func<CancellationToken, Task<bool>> WithResult(Func<CancellationToken, Task> code) => async token =>
    {
        await code(token).ConfigureAwait(false);
        return true;
    };
}
