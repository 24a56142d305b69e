using System.Collections.Concurrent;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Gives test classes the fixtures with <see cref="ReuseApplicationAttribute"/>. The whole fixture is a member of the pool, because the
/// application may use the fixture's fields, such as fakes.
/// </summary>
internal sealed class ReusedApplications(IServiceProvider services, Pool pool)
{
    private readonly ConcurrentDictionary<(object Owner, Type Type), Lazy<Task<(PoolRequest Request, PooledFixture Member)>>> _byOwner = [];

    public static bool Includes(Type fixtureType) => fixtureType.IsDefined(typeof(ReuseApplicationAttribute), inherit: true);

    /// <summary>Returns the same running fixture until <see cref="Release"/> is called.</summary>
    /// <param name="type">The class of the fixture.</param>
    /// <param name="owner">The key for <see cref="Release"/>.</param>
    /// <param name="testClass">The test class; null when its end is not reported.</param>
    public async Task<ITopologyFixture> GetAsync(Type type, object owner, RequestingClass? testClass)
    {
        if (!TestClasses.HasApplication(type))
        {
            throw new InvalidOperationException(
                $"[ReuseApplication] has no effect on {type.Name}, which is not a WebFixture. To pool servers, set Tests:PoolSize.");
        }

        var (_, member) = await _byOwner.GetOrAdd((owner, type), _ => new(() => RequestAsync(type, testClass))).Value.ConfigureAwait(false);
        return member.Fixture;
    }

    public void Release(object? owner)
    {
        foreach (var key in _byOwner.Keys.Where(key => key.Owner == owner))
        {
            if (_byOwner.TryRemove(key, out var request) && request.Value is { IsCompletedSuccessfully: true } served)
            {
                // The end of the run waits for the stop of an unusable fixture.
                _ = pool.ReleaseQuietlyAsync(served.GetAwaiter().GetResult().Request, mustStop: false);
            }
        }
    }

    public Task StopAsync(Problems problems) => pool.StopAsync<PooledFixture>(problems);

    private async Task<(PoolRequest, PooledFixture)> RequestAsync(Type type, RequestingClass? testClass)
    {
        while (true)
        {
            var request = new PoolRequest(new PooledFixture(type, services), testClass);
            if (await pool.RequestAsync(request, CancellationToken.None).ConfigureAwait(false) is PooledFixture member)
            {
                pool.NotePrepared(member);
                return (request, member);
            }
        }
    }

    private sealed class PooledFixture(Type type, IServiceProvider services) : PoolMember
    {
        private readonly FixtureCache _cache = new(services) { IsForAssembly = true };
        private readonly Type _type = type;
        private TestBed? _testBed;

        public ITopologyFixture Fixture { get; private set; } = null!;

        public override TestBed TestBed => _testBed!;

        public override string FixtureName => _type.Name;

        public override bool StartsFixture => true;

        /// <summary>A running application cannot move to fresh servers.</summary>
        public override bool IsUnusable => TestBed.State != TestBedState.Running;

        /// <summary>The attribute accepts that the next class finds what no reset removes.</summary>
        public override bool HasClassData => false;

        public override bool IsEqualTo(IPoolMember other) => other is PooledFixture pooled && pooled._type == _type;

        public override async Task StartAsync(bool isCopy, CancellationToken cancellationToken)
        {
            Fixture = await _cache.StartAsync(_type).WaitAsync(cancellationToken).ConfigureAwait(false);
            _testBed = Fixture.TestBed;
        }

        public override async Task StopAsync()
        {
            var problems = new Problems();
            await _cache.StopAsync(problems).ConfigureAwait(false);
            problems.ThrowIfAny();
        }
    }
}
