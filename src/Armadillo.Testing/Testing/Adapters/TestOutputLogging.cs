using Armadillo.Testing.Adapters;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Logs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing;

/// <summary>Writes log messages to the output of a test.</summary>
public static class TestOutputLogging
{
    /// <summary>
    /// Writes the log of an application that runs inside the test, for example in a <c>WebApplicationFactory</c>, to the output of the test. Test frameworks show it
    /// when the test fails.
    /// </summary>
    /// <param name="logging">The application's logging.</param>
    /// <param name="test">The running test, for which a test class can ask in its constructor.</param>
    public static ILoggingBuilder AddTestOutput(this ILoggingBuilder logging, ITestRun test)
    {
        ArgumentNullException.ThrowIfNull(logging);
        ArgumentNullException.ThrowIfNull(test);
        logging.Services.AddSingleton<ILoggerProvider>(_ => new Provider(text => test.WriteOutput(TerminalText.MarkLaterLines(text))));
        return logging;
    }

    /// <summary>
    /// Writes the log of an application that serves many tests to the output of the test that is using the fixture at that moment.
    /// Without an adapter, it goes to the outputs that were given to the fixture's <c>ForwardTo</c>.
    /// </summary>
    /// <param name="logging">The application's logging.</param>
    /// <param name="fixture">The fixture of a server that the application uses.</param>
    public static ILoggingBuilder AddTestOutput(this ILoggingBuilder logging, ITopologyFixture fixture)
    {
        ArgumentNullException.ThrowIfNull(logging);
        ArgumentNullException.ThrowIfNull(fixture);
        logging.Services.AddSingleton<ILoggerProvider>(_ => new Provider(text => fixture.TestBed?.WriteApplicationLog(text)));
        return logging;
    }

    private sealed class Provider(Action<string> write) : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) => new Logger(write, categoryName);

        public void Dispose()
        {
        }
    }

    private sealed class Logger(Action<string> write, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            HookBoundary.Run("write a log message to the output of a test", () =>
                write($"{logLevel} {category}: {formatter(state, exception)}{(exception is null ? "" : Environment.NewLine)}{exception}"));
        }
    }
}
