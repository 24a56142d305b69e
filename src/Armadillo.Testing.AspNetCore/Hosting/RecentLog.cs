using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Callbacks;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing.AspNetCore.Hosting;

/// <summary>Keeps the last log lines of an application's start, and remembers which exceptions the application has logged.</summary>
internal sealed class RecentLog : ILoggerProvider
{
    private const int MaxLines = 20;

    private readonly ConcurrentQueue<string> _lines = [];
    private readonly ConditionalWeakTable<Exception, RecentLog> _logged = [];
    private volatile bool _hasStarted;

    public IReadOnlyCollection<string> StartupLines => _lines;

    public void NoteStarted() => _hasStarted = true;

    public bool HasLogged(Exception exception) => _logged.TryGetValue(exception, out _);

    public ILogger CreateLogger(string categoryName) => new Logger(this, categoryName);

    void IDisposable.Dispose()
    {
    }

    private void AddLine(string line)
    {
        _lines.Enqueue(line);
        if (_lines.Count > MaxLines)
        {
            _lines.TryDequeue(out _);
        }
    }

    private sealed class Logger(RecentLog log, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (exception is not null)
            {
                log._logged.TryAdd(exception, log);
            }

            if (!log._hasStarted)
            {
                HookBoundary.Run("keep a log message of a start", () =>
                    log.AddLine($"{logLevel} {category}: {formatter(state, exception)} {exception?.Message}".TrimEnd()));
            }
        }
    }
}
