using Armadillo.Testing.Hints;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Tests.TestBeds;

/// <summary>Runs random classes on a few workers against the pool's scheduler, in virtual time, and checks each command.</summary>
internal sealed class PoolSimulation
{
    private const int ClassCount = 24;

    private readonly Random _random;
    private readonly PoolScheduler _scheduler;
    private readonly PriorityQueue<Action, (TimeSpan Time, int Order)> _agenda = new();
    private readonly Queue<Action> _work = new();
    private readonly Dictionary<PoolRequest, Action<Member?>> _pending = [];
    private readonly List<Member> _alive = [];
    private readonly int _poolSize;
    private readonly int _maxIdle;

    /// <summary>Whether tests are queued behind the set-ups of all classes, as with xUnit's aggressive algorithm.</summary>
    private readonly bool _queuesTests;
    private readonly int _fixturesPerClass;
    private int _freeWorkers;
    private int _order;
    private int _eventCount;
    private int _endedCount;
    private long _freeMemory = long.MaxValue;
    private bool _mayExceedSize;
    private TimeSpan _now;

    public PoolSimulation(int seed)
    {
        _random = new Random(seed);
        _poolSize = _random.Next(1, 5);
        _maxIdle = _random.Next(0, 4);
        _freeWorkers = _random.Next(1, 9);
        _queuesTests = Chance(30);
        _fixturesPerClass = _random.Next(1, 3);
        _scheduler = new PoolScheduler(_maxIdle, () => _freeMemory);
    }

    public HashSet<Type> SeenCommands { get; } = [];

    public void Run()
    {
        for (var index = 0; index < ClassCount; index++)
        {
            _work.Enqueue(BeginClass);
        }

        RunAgenda();
        Assert.Equal(ClassCount, _endedCount);
        Send(new PoolEvent.RunEnded(_ => true));
        RunAgenda();
        Assert.Empty(_alive);
    }

    private void RunAgenda()
    {
        while (true)
        {
            while (_freeWorkers > 0 && _work.TryDequeue(out var work))
            {
                _freeWorkers--;
                work();
            }

            if (!_agenda.TryDequeue(out var action, out var due))
            {
                return;
            }

            _now = due.Time;
            Assert.True(_now < TimeSpan.FromHours(1), "The run hangs.");
            action();
        }
    }

    private void BeginClass()
    {
        _freeMemory = Chance(10) ? 0 : long.MaxValue;
        var testClass = new RequestingClass { CanShare = _ => false, BlocksWorker = _queuesTests, MayAwait = Chance(50) };
        var kinds = Enumerable.Range(0, _fixturesPerClass).Select(_ => _random.Next(5)).Distinct().ToList();
        var results = new List<(PoolRequest Request, Member? Member)>();
        kinds.ForEach(kind => Request(kind, testClass, (request, member) =>
        {
            results.Add((request, member));
            if (results.Count == kinds.Count)
            {
                RunTests(results);
            }
        }));
    }

    private void Request(int kind, RequestingClass testClass, Action<PoolRequest, Member?> onResult)
    {
        var request = new PoolRequest(new Member(kind, _poolSize) { Retry = () => Request(kind, testClass, onResult) }, testClass);
        _pending[request] = member => onResult(request, member);
        Send(new PoolEvent.Requested(request));
        if (Chance(5))
        {
            Later(() => Cancel(request));
        }
    }

    private void Cancel(PoolRequest request)
    {
        if (_pending.Remove(request, out var onResult))
        {
            Send(new PoolEvent.Released(request, MustStop: false));
            onResult(null);
        }
    }

    private void RunTests(List<(PoolRequest Request, Member? Member)> fixtures)
    {
        // A test gets its lease before it needs a worker.
        fixtures.ForEach(fixture => fixture.Member?.BeginLease());
        if (_queuesTests)
        {
            _freeWorkers++;
            _work.Enqueue(() => Later(() => EndClass(fixtures)));
        }
        else
        {
            Later(() => EndClass(fixtures));
        }
    }

    private void EndClass(List<(PoolRequest Request, Member? Member)> fixtures)
    {
        foreach (var (request, member) in fixtures.Where(fixture => fixture.Member is not null))
        {
            member!.OpenLeases--;
            member.UserCount--;
            member.IsUnusable |= Chance(8);
            member.MayHaveHosts |= member.IsExclusive && Chance(8);
            Send(new PoolEvent.Released(request, MustStop: member.IsExclusive && Chance(10)));
            Assert.False(member is { IsUnusable: true, UserCount: 0, IsStopping: false }, "An unusable member keeps running.");
        }

        _endedCount++;
        _freeWorkers++;
    }

    private void Send(PoolEvent poolEvent)
    {
        _eventCount++;
        foreach (var command in _scheduler.Handle(poolEvent, _now))
        {
            SeenCommands.Add(command.GetType());
            Execute(command);
        }
    }

    private void Execute(PoolCommand command)
    {
        switch (command)
        {
            case PoolCommand.Start start:
                start.StopFirst.Cast<Member>().ToList().ForEach(Stop);
                Start((Member)start.Request.NewMember);
                break;
            case PoolCommand.Stop(Member member):
                Stop(member);
                break;
            case PoolCommand.Assign(var request, Member member):
                Assign(request, member);
                break;
            case PoolCommand.Retry(var request):
                Assert.False(request.NewMember.StartsFixture, "The error of a fixture was hidden.");
                Assert.True(_pending.Remove(request));
                Later(((Member)request.NewMember).Retry);
                break;
            case PoolCommand.Fail(var request, var error):
                Assert.IsType<IOException>(error);
                Assert.True(_pending.Remove(request, out var onResult));
                Later(() => onResult(null));
                break;
            case PoolCommand.Warn:
                // Only classes that could otherwise wait for each other may exceed the size.
                _mayExceedSize = _queuesTests || _fixturesPerClass > 1;
                break;
            case PoolCommand.WakeAfter(var delay):
                Assert.True(delay > TimeSpan.Zero);
                var eventCount = _eventCount;
                _agenda.Enqueue(() => Wake(eventCount), (_now + delay, _order++));
                break;
        }
    }

    private void Wake(int eventCount)
    {
        if (eventCount == _eventCount)
        {
            Send(new PoolEvent.TimePassed());
        }
    }

    private void Start(Member member)
    {
        _alive.Add(member);
        var equalCount = _alive.Count(other => other.IsEqualTo(member) && other is { IsStopping: false, IsUnusable: false });
        Assert.True(equalCount <= _poolSize || (member.IsExclusive && _mayExceedSize), "The pool exceeds its size.");
        Assert.InRange(_alive.Count(other => other is { HasStarted: true, UserCount: 0, IsStopping: false }), 0, _maxIdle);
        _mayExceedSize = false;
        Later(() =>
        {
            member.HasStarted = !Chance(10);
            Send(member.HasStarted ? new PoolEvent.Started(member) : new PoolEvent.StartFailed(member, new IOException()));
        });
    }

    private void Assign(PoolRequest request, Member member)
    {
        Assert.True(_pending.Remove(request, out var onResult), "A request got two results.");
        Assert.True(member.IsEqualTo(request.NewMember), "A class got the servers of another fixture.");
        Assert.True(member is { HasStarted: true, IsStopping: false, IsUnusable: false, MayHaveHosts: false }, "The member is not usable.");
        Assert.False(member is { IsExclusive: true, UserCount: > 0 }, "Two applications share their servers.");
        member.UserCount++;
        Later(() =>
        {
            Send(new PoolEvent.Prepared(member));
            onResult(member);
        });
    }

    private void Stop(Member member)
    {
        Assert.True(member is { UserCount: 0, IsStopping: false }, "A member was stopped twice, or while it was in use.");
        member.IsStopping = true;
        Later(() =>
        {
            _alive.Remove(member);
            Send(new PoolEvent.Stopped(member));
        });
    }

    private void Later(Action action) => _agenda.Enqueue(action, (_now + TimeSpan.FromMilliseconds(_random.Next(3000)), _order++));

    private bool Chance(int percent) => _random.Next(100) < percent;

    internal sealed class Member(int kind, int poolSize) : IPoolMember
    {
        public Action Retry { get; init; } = static () => { };

        public bool HasStarted { get; set; }

        public bool IsStopping { get; set; }

        public int UserCount { get; set; }

        public int OpenLeases { get; set; }

        public string FixtureName { get; } = $"Fixture{kind}";

        public bool IsExclusive { get; } = kind % 2 == 0;

        public bool IsUnusable { get; set; }

        public bool HasClassData => false;

        public bool StartsFixture { get; } = kind == 3;

        public bool KeepsTestData { get; init; }

        public bool MayHaveHosts { get; set; }

        public bool IsLeased => OpenLeases > 0;

        public long LeaseCount { get; private set; }

        public int PoolSize => poolSize;

        public long RequiredMemory => 1;

        public TimeLoss? FindEngineShortage(int startCount) => null;

        public string? CopyObstacle => null;

        public void BeginLease()
        {
            OpenLeases++;
            LeaseCount++;
        }

        public bool IsEqualTo(IPoolMember other) => other.FixtureName == FixtureName;

        public bool CanBeSharedBy(RequestingClass testClass) => false;

        public bool IsUsedBy(RequestingClass testClass) => false;
    }
}
