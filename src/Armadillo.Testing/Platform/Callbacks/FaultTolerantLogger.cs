using Microsoft.Extensions.Logging;

namespace Armadillo.Testing.Callbacks;

/// <summary>
/// Ignores exceptions of loggers. One that writes to the output of a test throws when that test has ended, which must not end a launch or
/// a stop; with the next test it may work again.
/// </summary>
internal sealed class FaultTolerantLogger(ILogger logger) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => logger.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => logger.IsEnabled(logLevel);

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        try
        {
            logger.Log(logLevel, eventId, state, exception, formatter);
        }
        catch (Exception)
        {
            // There is nowhere left to report it.
        }
    }
}
