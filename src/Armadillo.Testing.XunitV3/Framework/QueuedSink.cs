using System.Collections.Concurrent;
using Armadillo.Testing.Adapters;
using Xunit.Sdk;

namespace Armadillo.Testing.XunitV3.Framework;

/// <summary>Passes messages to the runner on a thread of their own, like xUnit's message bus, which is not a public API.</summary>
internal sealed class QueuedSink : IMessageSink, IDisposable
{
    private readonly BlockingCollection<IMessageSinkMessage> _messages = [];
    private readonly Task _delivery;
    private volatile bool _goesOn = true;

    public QueuedSink(IMessageSink runner) => _delivery = Task.Factory.StartNew(
        () => Deliver(runner), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public bool OnMessage(IMessageSinkMessage message)
    {
        _messages.Add(message);
        return _goesOn;
    }

    /// <summary>Waits until the runner has got all messages, and throws its exceptions.</summary>
    public void Dispose()
    {
        _messages.CompleteAdding();
        _delivery.GetAwaiter().GetResult();
        _messages.Dispose();
    }

    private void Deliver(IMessageSink runner)
    {
        var failures = new List<Exception>();
        foreach (var message in _messages.GetConsumingEnumerable())
        {
            try
            {
                _goesOn &= runner.OnMessage(message);
            }
            catch (Exception e)
            {
                failures.Add(e);
            }
        }

        TestProblems.ThrowIfAny(failures);
    }
}
