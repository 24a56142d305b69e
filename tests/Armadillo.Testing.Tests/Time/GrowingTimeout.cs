using System.Text.RegularExpressions;

namespace Armadillo.Testing.Tests.Time;

/// <summary>For tests of a timeout that must expire only after a real server has reached some point, however slow the machine is.</summary>
internal static class GrowingTimeout
{
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Runs an operation that never succeeds, and repeats it with twice the timeout as long as that expires too early.</summary>
    /// <param name="firstTimeout">The timeout of the first attempt.</param>
    /// <param name="operation">The operation, which receives its timeout.</param>
    /// <param name="patterns">Regular expressions that the message matches once the point has been reached.</param>
    /// <returns>The first exception whose message matches all patterns. The test fails if there is none.</returns>
    public static async Task<TException> ThrowsAsync<TException>(
        TimeSpan firstTimeout, Func<TimeSpan, Task> operation, params string[] patterns)
        where TException : Exception
    {
        for (var timeout = firstTimeout; ; timeout *= 2)
        {
            var failure = await Assert.ThrowsAsync<TException>(() => operation(timeout));
            if (patterns.FirstOrDefault(pattern => !Regex.IsMatch(failure.Message, pattern)) is not { } missing)
            {
                return failure;
            }

            Assert.True(timeout < MaxTimeout, $"The message does not match /{missing}/: {failure.Message}");
        }
    }
}
