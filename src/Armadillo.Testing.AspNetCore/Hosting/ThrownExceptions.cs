using System.Collections.Immutable;

namespace Armadillo.Testing.AspNetCore.Hosting;

/// <summary>
/// Keeps the last exceptions of a start or a request, including caught ones. A logger such as Serilog shows them to no other provider.
/// </summary>
internal sealed class ThrownExceptions : IDisposable
{
    private const int MaxCount = 20;
    private static readonly AsyncLocal<ThrownExceptions?> _current = Listen();

    private readonly ThrownExceptions? _outer = _current.Value;
    private ImmutableList<Exception> _exceptions = [];
    private volatile bool _isDisposed;

    /// <summary>Collects the exceptions of the caller, and of all work that the caller starts.</summary>
    public ThrownExceptions() => _current.Value = this;

    /// <summary>A thread whose exceptions are left out. Default: none.</summary>
    public Thread? IgnoredThread { get; init; }

    /// <summary>The last exception. A cancellation counts only if there is no other, because a failure often cancels work.</summary>
    public Exception? Last => _exceptions.FindLast(exception => exception is not OperationCanceledException) ?? _exceptions.LastOrDefault();

    public bool Contains(Exception exception) => _exceptions.Contains(exception);

    public void Dispose()
    {
        _isDisposed = true;
        _current.Value = _outer;
    }

    private static AsyncLocal<ThrownExceptions?> Listen()
    {
        var current = new AsyncLocal<ThrownExceptions?>();
        AppDomain.CurrentDomain.FirstChanceException += (_, thrown) => current.Value?.Add(thrown.Exception);
        return current;
    }

    private void Add(Exception exception)
    {
        if (!_isDisposed && Thread.CurrentThread != IgnoredThread)
        {
            ImmutableInterlocked.Update(ref _exceptions, all => [.. all.Remove(exception).TakeLast(MaxCount - 1), exception]);
        }
    }
}
