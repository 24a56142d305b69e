using System.ComponentModel;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.ForeignServers;
using Armadillo.Testing.Records;
using Armadillo.Testing.Runs;

namespace Armadillo.Testing.Kits;

/// <summary>For kits: tells what a test creates or changes with the kit's methods from what the code under test leaves behind.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ItemOwnership
{
    /// <summary>Makes an item belong to the calling test. If it is new after the test, it is removed without a report.</summary>
    /// <param name="topology">The topology.</param>
    /// <param name="kind">The kind of the leftover check that lists the item.</param>
    /// <param name="item">The name under which that check lists it.</param>
    public static void AddItemOfTest(this Topology topology, string kind, string item)
    {
        ArgumentNullException.ThrowIfNull(topology);
        var isSetUp = ResourceOwner.Current is { Test: null } || OnceWork.Calling.Any();
        if (!TryAddCallerAsVisitor(topology) && !isSetUp && !topology.Parts.Use.IsShared && topology.Events.CurrentTest is not null)
        {
            topology.Parts.Use.CreatedItems.Enqueue((kind, item));
        }
    }

    /// <summary>
    /// Notes who sends a request with the kit's HTTP client for tests, so that the reset can remove what only tests have declared. Call
    /// this for every request. It adds a header to a test's declaration; see <see cref="Protocols.HttpWireProtocol.MayDeclare"/>.
    /// </summary>
    /// <param name="topology">The topology.</param>
    /// <param name="request">The request, before it is sent.</param>
    public static void NoteSender(this Topology topology, HttpRequestMessage request)
    {
        ArgumentNullException.ThrowIfNull(topology);
        ArgumentNullException.ThrowIfNull(request);
        SenderAnnouncements.AnnounceRequest(topology, request);
    }

    /// <summary>
    /// Notes that a client of the kit is about to send a request that may create an item. If the caller is a set-up, or a test that has
    /// only a stored client, the test with exclusive access is not blamed for the item.
    /// </summary>
    /// <param name="topology">The topology.</param>
    public static void NoteWriteOfCaller(this Topology topology)
    {
        ArgumentNullException.ThrowIfNull(topology);
        TryAddCallerAsVisitor(topology);
    }

    /// <summary>
    /// Refuses a change of the servers if the calling test shares them with others. Unlike a fault, a set-up may make such a change.
    /// </summary>
    /// <param name="topology">The topology.</param>
    /// <param name="change">What the test wants, for the message.</param>
    /// <exception cref="InvalidOperationException">The test shares the servers. The message says how to have them alone.</exception>
    public static void ThrowIfTestShares(this Topology topology, string change)
    {
        ArgumentNullException.ThrowIfNull(topology);
        if (TestScope.Running?.Leases.All.Any(lease => lease.IsShared && lease.Topology == topology) is true)
        {
            topology.Parts.Use.ThrowIfShared(change);
        }
    }

    /// <summary>
    /// Notes that the caller gets the address of the main database. A test that shares the servers because it has an isolated resource
    /// then fails if it leaves other rows there.
    /// </summary>
    /// <param name="topology">The topology.</param>
    /// <param name="server">The server, whose main database no application may use.</param>
    /// <param name="database">The name of that database.</param>
    /// <param name="createReader">Creates a reader of only that database.</param>
    public static void NoteUseOfMainDatabase(this Topology topology, Instance server, string database, Func<RecordReader> createReader)
    {
        ArgumentNullException.ThrowIfNull(topology);
        ArgumentNullException.ThrowIfNull(server);
        topology.Parts.Requests.MainDatabases[server.Name] = database;
        var lease = TestScope.Running?.Leases.All.FirstOrDefault(other => other.Topology == topology);
        if (lease is { IsIsolated: true, SharesData: false } && !LibraryWork.IsCurrent)
        {
            lease.Steps.MainDatabaseCheck.BeginWatch(server, createReader);
        }
    }

    /// <summary>Returns the databases in which tests have recently run some SQL commands. Only those of Npgsql are known.</summary>
    /// <param name="topology">The topology.</param>
    /// <param name="isMatch">Selects commands by their text.</param>
    public static IReadOnlyList<string> FindDatabasesOfCommands(this Topology topology, Func<string, bool> isMatch)
    {
        ArgumentNullException.ThrowIfNull(topology);
        return
        [
            .. from request in topology.Parts.Requests.Requests
               where request is { Test: not null, HasFailed: false, Database: not null } && isMatch(request.Text)
               select request.Database!,
        ];
    }

    private static bool TryAddCallerAsVisitor(Topology topology)
    {
        if (LibraryWork.IsCurrent || ResourceOwner.Current is { IsFixture: true })
        {
            return false;
        }

        if (TestScope.Running is { } test)
        {
            return TryAddVisitor(topology, test.Leases, test.Identity.DisplayName);
        }

        var scope = HookBoundary.Get("find the class set-up that is calling", static () => SetUpScope.Current, fallback: null);
        return scope?.TryVisit(topology) is true;
    }

    private static bool TryAddVisitor(Topology topology, TestLeases leases, string test)
    {
        if (!LacksLease())
        {
            return false;
        }

        topology.Parts.Use.Visitors.Add(leases, test, LacksLease);
        return true;

        bool LacksLease() => !leases.HasEnded && !leases.Current.Contains(topology);
    }
}
