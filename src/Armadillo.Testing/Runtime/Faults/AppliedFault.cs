namespace Armadillo.Testing.Faults;

/// <summary>What is behind the handle of a fault: how it ends, and what it has affected.</summary>
internal abstract class AppliedFault
{
    /// <summary>Whether it has ended without a call of <see cref="HealAsync"/>.</summary>
    public abstract bool IsOver { get; }

    /// <summary>Completes when it affects something.</summary>
    public virtual Task FirstEffect => Task.CompletedTask;

    /// <summary>Whether a test that it has not affected fails. Otherwise that is only mentioned.</summary>
    public virtual bool NeedsEffect => true;

    /// <summary>Describes traffic that has gone around it; null when none is known.</summary>
    public virtual string? Bypass => null;

    /// <summary>What may be the reason when it has affected nothing.</summary>
    public virtual string NoEffectHint => "";

    public abstract (int Connections, long Bytes) CountAffected();

    public abstract Task HealAsync(CancellationToken cancellationToken);
}
