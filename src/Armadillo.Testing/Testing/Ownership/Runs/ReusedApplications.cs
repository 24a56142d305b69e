using System.Collections.Concurrent;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Ownership;

/// <summary>
/// Lends the fixtures with <see cref="ReuseApplicationAttribute"/> to test classes. The whole fixture is handed on, because its
/// application may use its fields, such as fakes.
/// </summary>
internal sealed class ReusedApplications(IServiceProvider services, TimeProvider time, Action<string> warn)
{
    private readonly Pool<Member> _pool = new(time, static () => AvailableMemory.Read(), warn);
    private readonly ConcurrentDictionary<(object Borrower, Type Type), Loan> _loans = [];

    public static bool Includes(Type fixtureType) => fixtureType.IsDefined(typeof(ReuseApplicationAttribute), inherit: true);

    /// <summary>Returns the same running fixture until <see cref="Return"/> is called.</summary>
    /// <param name="type">The class of the fixture.</param>
    /// <param name="borrower">Identifies the test class.</param>
    /// <param name="claim">Its claim.</param>
    public async Task<ITopologyFixture> BorrowAsync(Type type, object borrower, PoolClaim? claim)
    {
        if (!type.IsAssignableTo(typeof(IFixtureWrapper)))
        {
            throw new InvalidOperationException(
                $"[ReuseApplication] has no effect on {type.Name}, which is not a WebFixture. To pool servers, set {PoolGrowth.Setting}.");
        }

        var request = new PoolRequest<Member>(member => member.Type == type, _ => new Member(type, services), claim);
        var loan = _loans.GetOrAdd((borrower, type), new Loan(claim, new(() => _pool.JoinAsync(request, null, CancellationToken.None))));
        var lent = await loan.Member.Value.ConfigureAwait(false);
        var fixture = await lent.Fixture.ConfigureAwait(false);
        _pool.NoteReady(lent);
        return fixture;
    }

    public void Return(object? borrower)
    {
        foreach (var key in _loans.Keys.Where(key => key.Borrower == borrower))
        {
            if (_loans.TryRemove(key, out var loan) && loan.Member.Value is { IsCompletedSuccessfully: true } joined)
            {
                _pool.Leave(joined.GetAwaiter().GetResult(), loan.Claim, mustStop: static _ => false);
            }
        }
    }

    public Task StopAsync(Problems problems) =>
        Task.WhenAll(_pool.Remove(static _ => true).Select(member => member.Cache.StopAsync(problems)));

    private sealed record Loan(PoolClaim? Claim, Lazy<Task<Member>> Member);

    private sealed class Member : PoolMember
    {
        private TestBed? _testBed;

        public Member(Type type, IServiceProvider services)
        {
            Type = type;
            Cache = new FixtureCache(services) { IsForAssembly = true };
            Fixture = StartAsync();
            StartTask = Fixture;
        }

        public Type Type { get; }

        public FixtureCache Cache { get; }

        public Task<ITopologyFixture> Fixture { get; }

        public override TestBed TestBed => _testBed!;

        /// <summary>A running application cannot move to fresh servers.</summary>
        public override bool IsUnusable => base.IsUnusable || _testBed is { NeedsReplacement: true };

        private async Task<ITopologyFixture> StartAsync()
        {
            var fixture = await Cache.StartAsync(Type).ConfigureAwait(false);
            _testBed = fixture.TestBed;
            return fixture;
        }
    }
}
