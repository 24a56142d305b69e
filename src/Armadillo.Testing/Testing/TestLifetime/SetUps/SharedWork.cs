using Armadillo.Testing.Baselines;
using Armadillo.Testing.RunOnce;

namespace Armadillo.Testing.TestLifetime.SetUps;

/// <summary>Work that one set-up has done for other classes too, because it will not run again for them.</summary>
/// <param name="Writer">The lease of that set-up.</param>
/// <param name="Baseline">The state when the work was complete.</param>
/// <param name="Reason">Why it does not run again, for the output of the tests that get it.</param>
/// <param name="Serves">Whether a class starts from it. The argument is null for a test without a known class.</param>
/// <param name="IsNeeded">Whether a class may still start from it.</param>
internal sealed record SharedWork(
    SetUpLease Writer, TopologyBaseline Baseline, string Reason, Func<SetUp?, bool> Serves, Func<bool> IsNeeded)
{
    /// <summary>Describes work that sets a static field. It serves all classes that use the field, until a teardown clears it.</summary>
    public static SharedWork Behind(OnceGuard guard, SetUpLease writer, TopologyBaseline baseline)
    {
        var generation = guard.Generation;
        return new SharedWork(
            writer,
            baseline,
            $"{guard.Name} lets that work run only once",
            reader => reader is not null && reader.Guards.Contains(guard),
            () => guard.Generation == generation);
    }

    /// <summary>Describes what was written until a shared application had started. The application may rely on all of it.</summary>
    /// <param name="startup">The startup.</param>
    /// <param name="writer">The lease of the set-up that has started the application.</param>
    /// <param name="holder">The collection whose classes can reach the application; null when all classes can.</param>
    public static SharedWork UpTo(SetUpLease.Save startup, SetUpLease writer, SetUp? holder) => new(
        writer,
        startup.After,
        $"the shared application {startup.Application!.Name} has started on that data",
        reader => holder is null || reader?.Chain.Contains(holder) is true,
        () => startup.Application.IsAlive);

    /// <summary>
    /// Describes a set-up that has called <c>StartAsync</c>. A later run of the same code that neither does so nor writes anything has
    /// been skipped, wherever its flag is. That shows only afterwards, so only its tests get the data.
    /// </summary>
    public static SharedWork WithStart(SetUpCode code, SetUpLease writer, TopologyBaseline baseline)
    {
        return new SharedWork(writer, baseline, "the same code has started the fixture only once", WasSkipped, IsOnlyWriter);

        bool WasSkipped(SetUp? reader) =>
            reader is { Phase: not SetUpPhase.SettingUp } && reader.Code == code && !reader.HasStarted(writer.TestBed);

        bool IsOnlyWriter() => code.HasUsers && writer.Data.Writers.All(other => other == writer || other.Owner.Code != code);
    }
}
