using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Tests.Readiness;

/// <summary>A condition whose result is set by the test.</summary>
internal sealed class ScriptedCondition(string name) : Condition
{
    public bool IsMet { get; set; }

    public int CheckCount { get; private set; }

    public int ReleaseCount { get; private set; }

    public Exception? Failure { get; set; }

    /// <summary>Requests the next check. Set when a wait begins.</summary>
    public Action RequestCheck { get; private set; } = static () => { };

    public override string Description => name;

    internal override ConditionProbe CreateProbe(ConditionContext context)
    {
        RequestCheck = context.RequestCheck;
        return new SimpleProbe(Check, new Disposal(() => ReleaseCount++));
    }

    private ValueTask<(bool IsMet, string Detail)> Check(CancellationToken cancellationToken)
    {
        CheckCount++;
        return Failure is { } failure ? throw failure : ValueTask.FromResult((IsMet, IsMet ? "yes" : "no"));
    }
}
