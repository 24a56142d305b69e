using System.Threading.Channels;
using Armadillo.Testing.Instances;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// One run under a scheduler. It carries out the commands that need more than the links, in the flow of the test, so that the actions
/// get its execution context.
/// </summary>
internal sealed class ScheduledRun : IDisposable
{
    private readonly SweepSession _session;
    private readonly Scheduler _scheduler;
    private readonly ChannelReader<SweepCommand> _commands;
    private readonly List<Task> _actions = [];

    public ScheduledRun(SweepSession session, Scheduler scheduler)
    {
        (_session, _scheduler) = (session, scheduler);
        session.Scheduler = scheduler;
        _commands = session.Wire.Begin(scheduler);
    }

    /// <summary>Runs between the kill of the application and its restart.</summary>
    public Func<Task>? OnKilled { get; init; }

    private CancellationToken Token => _session.Host.CancellationToken;

    public void Send(SweepEvent happened) => _session.Wire.Send(_scheduler, happened);

    /// <summary>Carries out commands until the scheduler hands the run back.</summary>
    public async Task ContinueAsync()
    {
        while (await _commands.ReadAsync(Token).ConfigureAwait(false) is var command and not SweepCommand.Finish)
        {
            switch (command)
            {
                case SweepCommand.StartAction start:
                    _actions.Add(RunActionAsync(start.Index));
                    break;
                case SweepCommand.WatchLock watch:
                    _ = WatchLockAsync(watch.Id);
                    break;
                case SweepCommand.WatchApplication:
                    await WatchApplicationAsync(_session.Application!).ConfigureAwait(false);
                    break;
                case SweepCommand.Kill:
                    await KillAsync(_session.Application!).ConfigureAwait(false);
                    break;
            }
        }

        // The crash of a server ends the sweep.
        await Task.WhenAll(_actions).ConfigureAwait(false);
    }

    public void Dispose()
    {
        _session.Wire.End();
        _session.Scheduler = null;
        _session.Coverage.AddTimerDecisions(_scheduler.TimerDecisions);
    }

    private async Task RunActionAsync(int index)
    {
        var hasFailed = true;
        try
        {
            hasFailed = !(await _session.Actions.RunAsync(index).ConfigureAwait(false)).IsSuccess;
        }
        finally
        {
            Send(new SweepEvent.ActionEnded(index, hasFailed));
        }
    }

    private async Task WatchLockAsync(int id)
    {
        if (await _session.Locks.WatchAsync(_session.Wire, id, Token).ConfigureAwait(false))
        {
            Send(new SweepEvent.LockWaitFound(id));
        }
    }

    private async Task WatchApplicationAsync(Instance application)
    {
        var timing = _session.Host.Timing;
        var deadline = Deadline.After(timing.Computing, TimeProvider.System);
        var before = await IdleWait.MeasureAsync(application, Token).ConfigureAwait(false);
        do
        {
            await Task.Delay(timing.Stillness, TimeProvider.System, Token).ConfigureAwait(false);
            var after = await IdleWait.MeasureAsync(application, Token).ConfigureAwait(false);
            before = before is not null && after is not null && after.IsBusySince(before) ? after : null;
        }
        while (before is not null && !deadline.HasPassed);

        Send(new SweepEvent.ApplicationStill());
    }

    /// <summary>The action goes on meanwhile, so that a client that retries meets the new process.</summary>
    private async Task KillAsync(Instance application)
    {
        await application.KillAsync(Token).ConfigureAwait(false);
        if (OnKilled is not null)
        {
            await OnKilled().ConfigureAwait(false);
        }

        Send(new SweepEvent.ApplicationKilled());
        _session.NoteKill();
        await application.RestartAsync(Token).ConfigureAwait(false);
    }
}
