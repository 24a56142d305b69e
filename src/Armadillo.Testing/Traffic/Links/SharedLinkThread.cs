namespace Armadillo.Testing.Links;

/// <summary>One thread that serves the loops of several topologies for a while, so that a gate in front of all needs no locks.</summary>
internal sealed class SharedLinkThread : IDisposable
{
    private readonly IReadOnlyList<LinkLoop> _loops;
    private readonly Thread _thread;
    private volatile bool _isOver;

    private SharedLinkThread(IReadOnlyList<LinkLoop> loops)
    {
        _loops = loops;
        _thread = new Thread(Run) { IsBackground = true, Name = "Armadillo shared links" };
        _thread.UnsafeStart();
    }

    /// <returns>Null when another thread has taken over one of the loops, or one has ended.</returns>
    public static SharedLinkThread? TryStart(IReadOnlyList<LinkLoop> loops)
    {
        var lent = new List<LinkLoop>();
        foreach (var loop in loops)
        {
            if (!loop.TryLend())
            {
                lent.ForEach(other => other.EndLoan());
                return null;
            }

            lent.Add(loop);
        }

        return new SharedLinkThread(loops);
    }

    /// <summary>Gives each loop back to its own thread.</summary>
    public void Dispose()
    {
        _isOver = true;
        foreach (var loop in _loops)
        {
            loop.Post(static () => { });
        }

        _thread.Join();
    }

    private void Run()
    {
        var served = _loops.ToList();
        var ready = new ReadySockets();
        while (!_isOver && served.Count > 0)
        {
            // A topology may stop meanwhile, and waits for its own thread then.
            if (served.Find(static loop => loop.HasEnded) is { } ended)
            {
                served.Remove(ended);
                ended.EndLoan();
                continue;
            }

            LinkLoop.Serve(served, ready);
        }

        served.ForEach(loop => loop.EndLoan());
    }
}
