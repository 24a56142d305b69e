namespace Armadillo.Testing.Hints;

/// <summary>The last occasions on which the connections to a fixture's servers were ended, for a later test that has kept one.</summary>
internal sealed class Disconnections
{
    /// <summary>Nothing shows when a lost connection was opened, so a hint names several.</summary>
    private const int MaxCauses = 3;

    private volatile string[] _causes = [];

    /// <summary>The causes that the last test with a lost connection was given. Its driver has closed that connection for good.</summary>
    private volatile string[] _causesOfLoss = [];

    /// <summary>Adds a clause that names the server, the test and the reason. The caller has the topology to itself.</summary>
    public void Add(string cause) => _causes = [cause, .. _causes.Take(MaxCauses - 1)];

    /// <summary>Notes that a test has passed, so that a closed connection is no longer taken for the one that was lost.</summary>
    public void ForgetLoss() => _causesOfLoss = [];

    public Hint? Explain(HintEvidence evidence)
    {
        if (evidence.HasLostOldConnection)
        {
            _causesOfLoss = _causes;
        }
        else if (!evidence.HasUsedClosedConnection)
        {
            return null;
        }

        return _causesOfLoss is [_, ..] causes ? Hint.EndedConnection(causes) : null;
    }
}
