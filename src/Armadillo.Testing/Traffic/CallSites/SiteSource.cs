using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hosts;

namespace Armadillo.Testing.CallSites;

/// <summary>The code that sends a request to a server.</summary>
/// <param name="Site">Its lines; null when they are not known.</param>
/// <param name="HttpRequest">What <see cref="ApplicationThreads.CurrentRequest"/> is for it.</param>
/// <param name="Origin">Whether it works for the watched action.</param>
internal readonly record struct Sender(CallSite? Site, long? HttpRequest, WorkOrigin Origin);

/// <summary>Tells listeners where the application is. They run on its threads, so nothing here may throw.</summary>
/// <param name="findsLines">False to save the time for reading stacks.</param>
/// <param name="action">The only action whose lines are wanted; null for all code.</param>
internal sealed class SiteSource(bool findsLines, WatchedAction? action = null) : IDisposable
{
    public const string Purpose = "find the line of source that has sent a request";

    private readonly CallerChains _chains = new();
    private readonly SourceLines _lines = new();

    /// <summary>Returns the code that has led to the running listener.</summary>
    public Sender Take()
    {
        CallSite? site = null;
        ReadStack(() =>
        {
            action?.CountLine();
            site = new CallSiteFinder(_lines).Find(_chains.Take());
        });
        return new Sender(site, ApplicationThreads.CurrentRequest, action?.CurrentOrigin ?? WorkOrigin.Unknown);
    }

    /// <summary>Keeps the callers for a later command, because the running code is about to await.</summary>
    public void Remember() => ReadStack(() => _chains.Take());

    /// <summary>Reads the dependency file, and loads the code for stacks and symbols, so that no run waits for that.</summary>
    public void WarmUp() => ReadStack(() => _lines.Get(_chains.ReadStack()[0]));

    public void Dispose()
    {
        _chains.Dispose();
        _lines.Dispose();
    }

    private void ReadStack(Action read)
    {
        if (findsLines && action?.WantsLine != false)
        {
            // Reflection fails on types whose dependencies are missing, and symbols may be damaged.
            HookBoundary.Run(Purpose, read);
        }
    }
}
