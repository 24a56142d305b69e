using Armadillo.Testing.Baselines;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Ownership;

namespace Armadillo.Testing.Inference;

/// <summary>Declares the work that a set-up seems to have done for other classes too.</summary>
internal static class InferredWork
{
    /// <summary>Gives what has been saved so far to the classes that use a guard, until a teardown clears its field.</summary>
    public static void ShareGuarded(SetUpLease lease, OnceGuard guard)
    {
        // An application that has written nothing at startup has done no work for others.
        var last = Array.FindLastIndex(lease.Saves, save => guard.MayWrite || save.Application is not null);
        if (last < 0)
        {
            return;
        }

        var generation = guard.Generation;
        lease.GuardedSaveCount = Math.Max(lease.GuardedSaveCount, last + 1);
        lease.Share(new SharedWork(lease, lease.Saves[last].After)
        {
            Reason = $"{guard.Name} lets that work run only once",
            Declaration = guard.MayWrite ? DeclarationAdvice.ForWork : DeclarationAdvice.ForApplication,
            Serves = reader => reader?.Observer is SetUpInference other && other.Work.Guards.Contains(guard),
            IsNeeded = () => guard.Generation == generation,
        });
    }

    /// <summary>
    /// Shares the data of a set-up that has called <c>StartAsync</c>. A later run of the same code that neither does so nor writes anything
    /// has been skipped, wherever its flag is. That shows only afterwards, so only its tests get the data.
    /// </summary>
    public static void ShareIfStarter(SetUpLease lease)
    {
        var isUnguardedStarter = lease.GuardedSaveCount == 0 && lease.Owner.HasStarted(lease.TestBed);
        if (!isUnguardedStarter || FindCode(lease.Owner) is not { } code || lease.Baseline is not { } baseline)
        {
            return;
        }

        lease.Share(new SharedWork(lease, baseline)
        {
            Reason = "the same code has started the fixture only once",
            Declaration = DeclarationAdvice.ForWork,
            Serves = WasSkipped,
            IsNeeded = () => code.HasUsers && lease.Data.Writers.All(other => other == lease || FindCode(other.Owner) != code),
        });

        bool WasSkipped(SetUp? reader) =>
            reader is { Phase: not SetUpPhase.SettingUp } && FindCode(reader) == code && !reader.HasStarted(lease.TestBed);
    }

    /// <summary>Gives other classes the startups of the applications that they can reach.</summary>
    public static void ShareStartups(SetUpLease lease, HostSearch search)
    {
        var hasOwnData = false;
        foreach (var save in lease.Saves)
        {
            save.FollowsOwnData = hasOwnData;
            if (save is { IsShared: false, Application: { IsAlive: true } application } && search.FindsOutsideOfClass(application))
            {
                save.IsShared = true;
                if (hasOwnData && save.IsProven)
                {
                    ShareUpToStartup(lease, save.After, application, search);
                }
            }

            hasOwnData |= !save.IsShared;
        }
    }

    /// <summary>The application may rely on all that was written until it had started.</summary>
    private static void ShareUpToStartup(SetUpLease lease, TopologyBaseline baseline, ApplicationHost application, HostSearch search)
    {
        var collection = lease.Owner.Chain.SkipLast(1).LastOrDefault(level => level.HasCode && !search.FindsInStaticFields(application));
        lease.Share(new SharedWork(lease, baseline)
        {
            Reason = $"the shared application {application.Name} has started on that data",
            Declaration = DeclarationAdvice.ForApplication,
            Serves = reader => collection is null || reader?.Chain.Contains(collection) is true,
            IsNeeded = () => application.IsAlive,
        });
    }

    private static SetUpCode? FindCode(SetUp setUp) => (setUp.Observer as SetUpInference)?.Code;
}
