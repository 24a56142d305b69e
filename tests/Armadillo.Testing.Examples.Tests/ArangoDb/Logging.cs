using Armadillo.Testing.ArangoDb;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Examples.ArangoDb.Logging;

#region docs/servers/cluster.md
public class LoggedServer(ILoggerProvider provider) : SingleServerFixture
{
    protected override void ConfigureServices(IServiceCollection services) =>
        services.AddLogging(logging => logging.AddProvider(provider).SetMinimumLevel(LogLevel.Debug));
}
#endregion

public sealed class LoggingTests
{
    [Fact]
    public async Task The_events_of_a_start_reach_the_logger()
    {
        using var recorder = new Recorder();
        await using var fixture = new LoggedServer(recorder);

        await fixture.StartAsync();

        Assert.Equal(LogLevel.Debug, await recorder.FirstServerEvent.Task.WaitAsync(TimeSpan.FromMinutes(1)));
    }

    private sealed class Recorder : ILoggerProvider, ILogger
    {
        public TaskCompletionSource<LogLevel> FirstServerEvent { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (formatter(state, exception).Contains(" single-1: ", StringComparison.Ordinal))
            {
                FirstServerEvent.TrySetResult(logLevel);
            }
        }

        public void Dispose()
        {
        }
    }
}
