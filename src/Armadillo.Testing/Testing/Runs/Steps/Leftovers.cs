using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>Removes what the test has left on the servers, and fails it for that unless the options allow it.</summary>
internal sealed class Leftovers(TestBed testBed, Topology topology, LeasedTest test, StepCleanup cleanup, bool isShared) : RestoringStep
{
    private readonly RequestedItems _requested = new(topology, testBed.Services, test);
    private IReadOnlyList<(ILeftoverCheck Check, IReadOnlyCollection<string> Items)> _itemsBefore = [];
    private Func<List<string>> _listVisitors = static () => [];
    private bool _hasOverlapped;

    /// <summary>Returns whether tests with exclusive access are checked. On servers that others run, new items may be theirs.</summary>
    public static bool AreChecked(TestBed testBed) =>
        testBed is { SharesData: false, Options.Leftovers: not LeftoverMode.Ignore }
        && testBed.Topology.Instances.All(instance => instance.Plan.Spec.External is null)
        && testBed.Services.GetServices<ILeftoverCheck>().Any();

    public override async Task BeginAsync()
    {
        if (!isShared && AreChecked(testBed))
        {
            _listVisitors = topology.Parts.Use.Visitors.Watch();
            if (test.IsReal)
            {
                _requested.Watch();
            }

            _itemsBefore = await ListAsync(testBed.Services.GetServices<ILeftoverCheck>(), test.CancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Runs work whose items are meant to stay.</summary>
    public async Task<T> KeepItemsOfAsync<T>(Func<Task<T>> workAsync)
    {
        var earlier = await FindAsync(test.CancellationToken).ConfigureAwait(false);
        var result = await workAsync().ConfigureAwait(false);
        var kept = (await FindAsync(test.CancellationToken).ConfigureAwait(false)).Except(earlier)
            .ToLookup(leftover => leftover.Check, leftover => leftover.Item);
        _itemsBefore = [.. _itemsBefore.Select(part => part with { Items = [.. part.Items, .. kept[part.Check]] })];
        return result;
    }

    public override Task RestoreAsync(TestEnd end) => cleanup.RunAsync(end, "the removal of leftovers", RemoveOnRequestAsync);

    public override async Task EndAsync(TestEnd end)
    {
        if (testBed.IsStopping)
        {
            return;
        }

        await cleanup.RunAsync(end, "the search for leftovers", async cancellationToken =>
        {
            if (await FindOwnAsync(cancellationToken).ConfigureAwait(false) is [_, ..] leftovers)
            {
                await ReportAsync(leftovers, end, cancellationToken).ConfigureAwait(false);
            }
        }).ConfigureAwait(false);
        topology.Parts.Use.CreatedItems.Clear();
    }

    /// <summary>With several servers of a kit, an item begins with the name of its server.</summary>
    private bool BelongsToTest(Leftover leftover) => topology.Parts.Use.CreatedItems
        .Where(created => created.Kind == leftover.Check.Kind)
        .Any(created => leftover.Item == created.Item || leftover.Item.EndsWith($": {created.Item}", StringComparison.Ordinal));

    private bool WasRequested(Leftover leftover) => _requested.Contains(leftover.Check.Kind, leftover.Item);

    /// <summary>Returns the new items that only the test can have created.</summary>
    private async Task<List<Leftover>> FindOwnAsync(CancellationToken cancellationToken)
    {
        var items = await FindAsync(cancellationToken).ConfigureAwait(false);
        var visitors = _listVisitors();

        // A set-up that asks for a reset is a visitor itself.
        var callerCount = test.IsReal ? 0 : 1;
        _hasOverlapped = visitors.Count > callerCount;
        if (!_hasOverlapped)
        {
            return items;
        }

        // An item of an earlier check, such as a transaction or a graph, may hold on to those of later checks.
        var firstKept = items.Find(item => !BelongsToTest(item) && !WasRequested(item));
        var removable = items.TakeWhile(item => item != firstKept).Concat(items.Where(item => item.Check == firstKept?.Check)).ToHashSet();
        var own = items.FindAll(item => BelongsToTest(item) || (WasRequested(item) && removable.Contains(item)));
        if (own.Count < items.Count)
        {
            var kept = string.Join(", ", items.Except(own));
            test.Report($"kept {kept}, which {string.Join(" or ", visitors)} may have created meanwhile");
        }

        return own;
    }

    private async Task<List<Leftover>> FindAsync(CancellationToken cancellationToken)
    {
        var itemsNow = await ListAsync(_itemsBefore.Select(part => part.Check), cancellationToken).ConfigureAwait(false);
        return
        [
            .. itemsNow.Zip(_itemsBefore).SelectMany(pair =>
                pair.First.Items.Except(pair.Second.Items, StringComparer.Ordinal).Select(item => new Leftover(pair.First.Check, item))),
        ];
    }

    /// <summary>Code that asks for a reset has forgotten nothing, so there is nothing to report.</summary>
    private async Task RemoveOnRequestAsync(CancellationToken cancellationToken)
    {
        var leftovers = await FindOwnAsync(cancellationToken).ConfigureAwait(false);
        if (await RemoveAsync(leftovers, cancellationToken).ConfigureAwait(false) is [_, ..] notRemoved)
        {
            throw new InvalidOperationException($"these items could not be removed: {string.Join("; ", notRemoved)}");
        }

        foreach (var leftover in leftovers)
        {
            _requested.Forget(leftover.Check.Kind, leftover.Item);
        }
    }

    private static async Task<IReadOnlyList<(ILeftoverCheck Check, IReadOnlyCollection<string> Items)>> ListAsync(
        IEnumerable<ILeftoverCheck> checks, CancellationToken cancellationToken) =>
        await Task.WhenAll(checks.Select(async check => (check, await check.ListAsync(cancellationToken).ConfigureAwait(false)))).ConfigureAwait(false);

    private async Task ReportAsync(IReadOnlyList<Leftover> leftovers, TestEnd end, CancellationToken cancellationToken)
    {
        var notRemoved = await RemoveAsync(leftovers, cancellationToken).ConfigureAwait(false);
        if (notRemoved.Count > 0 && !testBed.NeedsReplacement)
        {
            testBed.MarkUnusable($"{test.Name} left items that could not be removed: {string.Join("; ", notRemoved)}");
        }

        if (notRemoved.Count == 0 && testBed.Options.ChosenLeftovers is null)
        {
            leftovers = [.. leftovers.Where(leftover => !BelongsToTest(leftover))];
            if (leftovers.Count == 0)
            {
                return;
            }
        }

        var advice = leftovers.Select(leftover => leftover.Check.Advice).OfType<string>().Distinct();
        var problem = new TestLeftoversException(topology.Name, [.. leftovers.Select(item => item.ToString())], notRemoved, advice);
        topology.Events.Append(new Note(problem.Message));

        // Beside a visitor, only the kit's methods show that an item is the test's.
        var mayBeOfVisitor = _hasOverlapped && !leftovers.Any(BelongsToTest);
        if (testBed.Options.Leftovers == LeftoverMode.Fail && !mayBeOfVisitor)
        {
            end.Problems.Add(problem);
        }
        else
        {
            test.Run.WriteOutput(problem.Message);
        }
    }

    /// <summary>Removes items. One that others refer to can be removed only after them, so it is tried again as long as others were removed.</summary>
    /// <returns>What could not be removed, and why.</returns>
    private static async Task<IReadOnlyList<string>> RemoveAsync(IReadOnlyList<Leftover> leftovers, CancellationToken cancellationToken)
    {
        while (true)
        {
            var notRemoved = new List<(Leftover Leftover, string Reason)>();
            foreach (var leftover in leftovers)
            {
                try
                {
                    await leftover.Check.RemoveAsync(leftover.Item, cancellationToken).ConfigureAwait(false);
                }
                catch (Exception e) when (e is not InstanceCrashedException)
                {
                    notRemoved.Add((leftover, e.Message));
                }
            }

            if (notRemoved.Count == 0 || notRemoved.Count == leftovers.Count)
            {
                return [.. notRemoved.Select(item => $"{item.Leftover} ({item.Reason})")];
            }

            leftovers = [.. notRemoved.Select(item => item.Leftover)];
        }
    }

    private sealed record Leftover(ILeftoverCheck Check, string Item)
    {
        public override string ToString() => $"{Check.Kind} {Item}";
    }
}
