using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hosts;

namespace Armadillo.Testing.Sweeps;

/// <summary>The fakes of one application. Its tests get them as they are, and the application gets proxies that report the calls.</summary>
/// <param name="code">Tells the tests from the application.</param>
/// <param name="replayed">Gets the fakes that replays call.</param>
/// <remarks>
/// <para>
/// A fake is a service in the default container of .NET whose interface the tests implement, by hand or with a mocking library. Interfaces
/// of .NET itself and of logging libraries do not count, except for <c>IEmailSender</c> of ASP.NET Core Identity.
/// </para>
/// <para>
/// Calls to methods that return <c>void</c>, <c>Task</c> or <c>ValueTask</c> are compared with their arguments. So are calls to a method
/// with a result, if the fake is written by hand and records the call in a list field. Any other method with a result is taken for a query.
/// A missing call is tolerated as <c>UnsentCall</c> if the caller got an error and the method was not called at all.
/// </para>
/// <para>
/// A route is <c>partly swept</c> if its calls come from background work, if they pass a stream, a lazy sequence or a delegate, or if they
/// may be undoing a failure, as a refund does. The same holds for a call before the first write if that write fails, because the sweep
/// cannot tell whether the call matters. A charge without its booking would be a bug, but a permission check would not.
/// </para>
/// <para>
/// Some fakes get no proxy, because a proxy could break the suite, and the routes that use them are partly swept. These are a fake that the
/// application may cast to another of its interfaces; a fake that is injected into code of the test project that may cast it, such as a
/// decorator, a controller or an endpoint; a disposable singleton; and an open generic type. The library cannot see which requests use the
/// last two, so all routes of the application are then partly swept.
/// </para>
/// <para>
/// The report cannot tell that it misses some calls from a singleton that a test has resolved first, as with
/// <c>factory.Services.GetRequiredService&lt;Billing&gt;()</c>. If <c>Billing</c> gets the fake only through another service, or is an open
/// generic type, it may keep the fake without a proxy.
/// </para>
/// <para>Replays find each fake as the test left it.</para>
/// </remarks>
internal sealed class ApplicationFakes(TestCode code, ReplayedFakes replayed)
{
    private const string Purpose = "watch the calls to a fake";
    private const string OwnError = "the library has failed to watch them";

    private readonly ConditionalWeakTable<object, ConcurrentDictionary<Type, object>> _proxies = [];
    private readonly ConcurrentDictionary<FakeGap, bool> _unwatched = [];
    private volatile FakeCallLog? _log;
    private volatile ReplayedFakeUse? _lastReplayedUse;

    public TestCode Code => code;

    /// <summary>Gets the calls while copies are sent; null at other times.</summary>
    public FakeCallLog? Log
    {
        get => _log;
        set => _log = value;
    }

    /// <summary>The methods with a result that were seen to add to a list of their fake.</summary>
    public ConcurrentDictionary<MethodInfo, bool> KeptMethods { get; } = [];

    /// <summary>The fakes without a proxy that any request may call.</summary>
    public IEnumerable<FakeGap> Unwatched => _unwatched.Keys;

    /// <summary>The application's last call to a fake whose state a replay may have changed; null for none.</summary>
    public ReplayedFakeUse? LastReplayedUse => _lastReplayedUse;

    /// <summary>Notes a call that a fake may remember.</summary>
    public void NoteUse(Type service, object target)
    {
        if (Log is not null)
        {
            replayed.Add(target);
        }

        if (replayed.Contains(target))
        {
            _lastReplayedUse = new ReplayedFakeUse(FakeGap.Name(service), Stopwatch.GetTimestamp());
        }
    }

    public void AddUnwatched(Type service, string reason) => _unwatched[FakeGap.Of(service, reason)] = true;

    /// <summary>Runs a step of watching fakes inside a call of the user. An error in it becomes a gap.</summary>
    /// <param name="service">The interface; null for a step that concerns all.</param>
    /// <param name="step">The step.</param>
    public void Watch(Type? service, Action step)
    {
        if (!HookBoundary.Run(Purpose, step))
        {
            var gap = service is null ? new FakeGap("fakes", $"the calls to fakes, because {OwnError}") : FakeGap.Of(service, OwnError);
            _unwatched[gap] = true;
        }
    }

    /// <param name="service">The interface that was asked for.</param>
    /// <param name="target">What its registration has returned.</param>
    /// <param name="obstacle">Why the interface can have no proxy; null when it can.</param>
    public object HandOut(Type service, object? target, string? obstacle)
    {
        var result = target;
        Watch(service, () => result = ChooseProxyOrTarget(service, target, obstacle));
        return result!;
    }

    private object ChooseProxyOrTarget(Type service, object? target, string? obstacle)
    {
        if (target is null or FakeProxy || !code.IsFake(target.GetType()))
        {
            return target!;
        }

        var (user, isThroughTests) = code.FindUser();
        if (user == ServiceUser.Test && Log is null)
        {
            return target;
        }

        // While copies are sent, code of the tests runs only on their behalf. The runtime may have inlined the frames that show it.
        if (isThroughTests || user == ServiceUser.Test)
        {
            obstacle ??= "code of the tests passes it on";
        }

        if (target.GetType().GetInterfaces().Any(other => !other.IsAssignableFrom(service) && IsKnownToApplication(other)))
        {
            obstacle ??= "the application may cast it to another of its interfaces";
        }

        if (obstacle is null && code.IsCastByEndpoint(service, target))
        {
            obstacle = "an endpoint of the tests may cast it";
        }

        if (obstacle is null)
        {
            return _proxies.GetOrCreateValue(target).GetOrAdd(service, _ => FakeProxy.Create(service, target, this));
        }

        if (FakeProxy.HasCommands(service))
        {
            // What the application gets before its first request, as its middleware does, it keeps.
            if (user == ServiceUser.Singleton || ApplicationThreads.Current is { RequestCount: 0 })
            {
                AddUnwatched(service, obstacle);
            }

            Log?.Add(FakeGap.Of(service, obstacle));
            NoteUse(service, target);
        }

        return target;

        bool IsKnownToApplication(Type other) => other.IsAssignableTo(service)
            || (!code.IsFake(other) && (other.Assembly == service.Assembly || code.IsOfUser(other.Assembly)));
    }
}
