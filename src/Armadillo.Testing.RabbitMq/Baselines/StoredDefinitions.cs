using Armadillo.Testing.Kits;
using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Baselines;

/// <summary>The definitions of the baseline, and the way back to them.</summary>
/// <param name="api">The server.</param>
/// <param name="baseline">The definitions.</param>
/// <param name="exclusions">The queues and exchanges that are left alone, with their bindings.</param>
/// <param name="isOfTests">Gets a <see cref="Definition.DeclaredName"/>, and returns whether only tests have declared the object.</param>
internal sealed class StoredDefinitions(
    ManagementApi api, List<Definition> baseline, ResetExclusions exclusions, Predicate<string> isOfTests)
{
    /// <summary>The new queues, exchanges and bindings that the last restore has kept, because an application was running.</summary>
    public List<Definition> KeptForApplication { get; private set; } = [];

    /// <summary>Deletes what is new or different, imports what is missing then, and compares again.</summary>
    /// <param name="queues">The queues that exist now.</param>
    /// <param name="keptQueues">New queues that applications use. They stay, with the bindings and new exchanges that feed them.</param>
    /// <param name="hasApplication">Whether new objects stay unless they are of tests. An application declares each only once.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>An object that still differs; null when none does.</returns>
    public async Task<Definition?> RestoreAsync(
        IReadOnlyList<QueueStatus> queues, IReadOnlyList<Address> keptQueues, bool hasApplication, CancellationToken cancellationToken)
    {
        var wanted = GetRestorable(queues);
        var current = await ReadAsync(hasApplication, cancellationToken).ConfigureAwait(false);
        var unwanted = FindUnwanted(current, wanted, keptQueues);
        if (unwanted.Count == 0 && wanted.Without(current).Count == 0)
        {
            return null;
        }

        // The server deletes an auto-delete exchange with its last binding, which may be a test's.
        var keptExchanges = KeptForApplication.FindAll(definition => definition.Queue is null);

        // An import overwrites the properties of other objects. Deleting a user or a virtual host would close their connections.
        var wantedNames = wanted.Select(definition => definition.ToString()).ToHashSet();
        var deleted = unwanted.Where(definition =>
            definition.Section is "queues" or "exchanges" || !wantedNames.Contains(definition.ToString()));
        foreach (var path in deleted.OrderBy(GetDeletionRank).Select(definition => definition.Path).OfType<IReadOnlyList<string>>())
        {
            await api.DeleteAsync(path, cancellationToken).ConfigureAwait(false);
        }

        current = await ReadAsync(hasApplication, cancellationToken).ConfigureAwait(false);
        if (wanted.Concat(keptExchanges).Without(current.Concat(KeptForApplication)) is [_, ..] missing)
        {
            await Definitions.ImportAsync(api, missing, cancellationToken).ConfigureAwait(false);
            current = await ReadAsync(hasApplication, cancellationToken).ConfigureAwait(false);
        }

        return FindUnwanted(current, wanted, keptQueues).Concat(wanted.Without(current)).FirstOrDefault();
    }

    /// <summary>Puts a new queue in the place of one that is gone, if both are bound to the same exchanges.</summary>
    public bool TryReplace(Address gone, Address replacement, List<Definition> current)
    {
        if (!GetSources(baseline, gone).SequenceEqual(GetSources(current, replacement)))
        {
            return false;
        }

        baseline.RemoveAll(definition => definition.Queue == gone);
        baseline.AddRange(current.Where(definition => definition.Queue == replacement));
        return true;

        static IEnumerable<string> GetSources(List<Definition> definitions, Address queue) => definitions
            .Where(definition => definition.Queue == queue).Select(definition => $"{definition.Source}").Order(StringComparer.Ordinal);
    }

    /// <summary>Whether a message reaches this queue and no other when it is published as it was.</summary>
    public bool IsRoutedOnlyTo(Address queue, AmqpMessage message)
    {
        var exchange = queue with { Name = message.Exchange };
        var type = baseline.FirstOrDefault(definition => definition.Section == "exchanges" && definition.Exchange == exchange)?["type"];
        var bindings = baseline.Where(binding => binding.Source == exchange
            && (type != "direct" || binding["routing_key"] == message.RoutingKey)).ToList();
        return bindings.Count > 0 && bindings.TrueForAll(binding => binding.Queue == queue);
    }

    /// <summary>Containers first, because their content goes with them; permissions last, because the other deletions need them.</summary>
    private static int GetDeletionRank(Definition definition) => definition.Section switch
    {
        "vhosts" => 0,
        "queues" or "exchanges" => 1,
        "permissions" or "users" => 3,
        _ => 2,
    };

    private bool IsOfTests(Definition definition) => definition.DeclaredName is { } name && isOfTests(name);

    private List<Definition> FindUnwanted(List<Definition> current, List<Definition> wanted, IReadOnlyList<Address> keptQueues)
    {
        var added = current.Without(wanted);
        var kept = added.FindAll(definition => definition.Queue is { } queue && keptQueues.Contains(queue));
        kept.RemoveAll(definition => definition.Section == "bindings" && IsOfTests(definition));
        var wantedExchanges = wanted.Where(definition => definition.Section == "exchanges").Select(exchange => exchange.Exchange).ToList();
        for (var index = 0; index < kept.Count; index++)
        {
            if (kept[index].Source is { } source && !wantedExchanges.Contains(source))
            {
                kept.AddRange(added.Where(definition => definition.Exchange == source).Without(kept));
            }
        }

        return added.Without(kept);
    }

    /// <summary>Returns the current definitions without those that the reset leaves alone.</summary>
    private async Task<List<Definition>> ReadAsync(bool hasApplication, CancellationToken cancellationToken)
    {
        var current = await Definitions.ReadAsync(api, cancellationToken).ConfigureAwait(false);
        current.RemoveAll(definition => definition.IsExcluded(exclusions));
        KeptForApplication = hasApplication ? FindNewRoutes(current) : [];
        return current.Without(KeptForApplication);
    }

    /// <summary>Returns the queues and exchanges with new names in the virtual hosts of the baseline, and their bindings.</summary>
    /// <remarks>It leaves out what only tests have declared.</remarks>
    private List<Definition> FindNewRoutes(List<Definition> current)
    {
        var names = baseline.Select(definition => definition.ToString()).ToHashSet();
        var added = current.FindAll(definition => definition.Section is "queues" or "exchanges" && !names.Contains(definition.ToString())
            && (api.Scope is not null || names.Contains($"vhosts {definition["vhost"]}")));
        var queuesOfTests = added.Where(IsOfTests).Select(definition => definition.Queue).ToHashSet();
        added.RemoveAll(IsOfTests);
        var queues = added.Select(definition => definition.Queue).OfType<Address>().ToHashSet();
        var exchanges = added.Select(definition => definition.Exchange).OfType<Address>().ToHashSet();
        foreach (var binding in current.Where(definition => definition.Section == "bindings"))
        {
            if (IsOfTests(binding) || queuesOfTests.Contains(binding.Queue))
            {
                continue;
            }

            var hasNewDestination = binding.Queue is { } queue ? queues.Contains(queue) : exchanges.Contains(binding.Exchange!);
            if (hasNewDestination || exchanges.Contains(binding.Source!))
            {
                added.Add(binding);
            }
        }

        return added;
    }

    /// <summary>Exclusive queues, and those that the server has named, end with their client. Nobody else can declare them.</summary>
    private List<Definition> GetRestorable(IReadOnlyList<QueueStatus> queues)
    {
        var restorable = baseline.Where(definition => definition.Section == "queues").Select(definition => definition.Queue!)
            .Where(queue => !queue.Name.StartsWith("amq.", StringComparison.Ordinal))
            .Concat(queues.Select(queue => queue.Address))
            .ToHashSet();
        return [.. baseline.Where(definition => definition.Queue is not { } queue || restorable.Contains(queue))];
    }
}
