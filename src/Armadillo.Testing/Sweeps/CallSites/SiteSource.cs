namespace Armadillo.Testing.Sweeps;

/// <summary>Tells listeners where the application is. They run on its threads, so nothing here may throw.</summary>
internal sealed class SiteSource : IDisposable
{
    private readonly CallerChains _chains = new();
    private readonly SourceLines _lines = new();

    /// <summary>Runs the code of a listener. A failure costs a line, and does not reach the application.</summary>
    public static void Shield(Action listen)
    {
        try
        {
            listen();
        }
        catch (Exception)
        {
            // Reflection fails on types whose dependencies are missing, and symbols may be damaged.
        }
    }

    /// <summary>Returns the lines that have led to the running listener; null when they are not known.</summary>
    public CallSite? Take()
    {
        CallSite? site = null;
        Shield(() => site = new CallSiteFinder(_lines).Find(_chains.Take()));
        return site;
    }

    /// <summary>Keeps the callers for a later command, because the running code is about to await.</summary>
    public void Remember() => Shield(() => _chains.Take());

    /// <summary>Reads the dependency file, and loads the code for stacks and symbols, so that no run waits for that.</summary>
    public void WarmUp() => Shield(() => _lines.Get(_chains.ReadStack()[0]));

    public void Dispose()
    {
        _chains.Dispose();
        _lines.Dispose();
    }
}
