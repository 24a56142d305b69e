using System.Net;
using Armadillo.Testing.FailurePoints;
using Microsoft.EntityFrameworkCore;
using Npgsql;
using StackExchange.Redis;
using static Examples.Fixes.ClubServers;

namespace Examples.Fixes;

#region docs/fixes.md
public class Club(DbContextOptions<Club> options) : DbContext(options)
{
    public DbSet<Member> Members => Set<Member>();
    public DbSet<Order> Orders => Set<Order>();
}

public sealed class Member
{
    public int Id { get; set; }
    public string Email { get; set; } = "";
    public int Points { get; set; }
    public bool HasVoucher { get; set; }
    public bool IsOnDuty { get; set; }
    public int Version { get; set; }
}

public sealed class Order
{
    public int Id { get; set; }
    public int MemberId { get; set; }
    public Guid? RequestId { get; set; }
}
#endregion

#region docs/fixes.md
public sealed class ClubWithToken(DbContextOptions<Club> options) : Club(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.Entity<Member>().Property(member => member.Points).IsConcurrencyToken();
}
#endregion

/// <summary>Each bug is found with its kind. Each fix passes, because a sweep with a finding throws.</summary>
public sealed class FixTests(PlainClub servers) : IClassFixture<PlainClub>
{
    private const string Email = "cem@example.org";

    private static readonly RaceOptions _race = new() { MaxPreemptions = 1, FreeRuns = 0 };
    private static readonly SweepOptions _loss = new() { RecoveryTimeout = TimeSpan.Zero };

    [Fact]
    public async Task Lost_update()
    {
        const string Section = "Lost update";
        await AssertFindingAsync(
            servers.SweepRacesAsync(With(db => AddPointAsync(db, 1)), _race),
            "Lost update of members.points: it is 11 instead of 12",
            Section);

        await servers.SweepRacesAsync(With(db => AddPointInDatabaseAsync(db, 1)), _race);
        await servers.SweepRacesAsync(token => servers.RunSqlAsync(Section, token, ("id", 1)), _race);
        await servers.SweepRacesAsync(
            async _ =>
            {
                await using var db = new ClubWithToken(servers.GetOptions());
                await RetryConflictsAsync(db, () => AddPointAsync(db, 1));
            },
            _race);
    }

    [Fact]
    public async Task Check_before_an_insert()
    {
        const string Section = "Check before an insert";
        await AssertFindingAsync(
            servers.SweepRacesAsync(With(db => JoinAsync(db, Email)), _race),
            "Check before an insert into members: members has 1 row too many",
            Section);

        await using var indexed = new ClubWithUniqueEmails();
        await indexed.StartAsync();
        await indexed.SweepRacesAsync(
            async _ =>
            {
                await using var db = new Club(indexed.GetOptions());
                return await JoinOnceAsync(db, Email);
            },
            _race);
        await indexed.SweepRacesAsync(token => indexed.RunSqlAsync(Section, token, ("email", Email)), _race);
    }

    [Fact]
    public async Task Check_before_an_update()
    {
        const string Section = "Check before an update";
        await AssertFindingAsync(
            servers.SweepRacesAsync(With(db => RedeemAsync(db, 1)), _race),
            "Check before an update of members: orders has 1 row too many",
            Section);

        await servers.SweepRacesAsync(With(db => RedeemOnceAsync(db, 1)), _race);
        await servers.SweepRacesAsync(token => servers.RunSqlAsync(Section, token, ("id", 1)), _race);
    }

    [Fact]
    public async Task Write_skew()
    {
        const string Section = "Write skew";
        await AssertFindingAsync(
            servers.SweepRacesAsync(With(db => LeaveDutyAsync(db, 1)), With(db => LeaveDutyAsync(db, 2)), _race),
            "Write skew on members: members.is_on_duty is false instead of true",
            Section);

        await servers.SweepRacesAsync(LeaveSerializably(1), LeaveSerializably(2), _race);
        await servers.SweepRacesAsync(
            token => servers.RunSqlAsync(Section, token, ("id", 1)), token => servers.RunSqlAsync(Section, token, ("id", 2)), _race);

        Func<CancellationToken, Task> LeaveSerializably(int id) =>
            With(db => SerializablyAsync(db, () => LeaveDutyAsync(db, id)), retries: true);
    }

    [Fact]
    public async Task Stale_cache()
    {
        const string Section = "Stale cache";
        await using var system = new ClubCache();
        await system.StartAsync();
        var (race, loss) = (_race with { OtherFixtures = [system] }, _loss with { OtherFixtures = [system] });
        await using var redis = await ConnectionMultiplexer.ConnectAsync(system["cache"].Access["connectionString"]);
        var cache = redis.GetDatabase();
        var (read, write) = (With(db => GetPointsAsync(db, cache, 1)), With(db => SetPointsAsync(db, cache, 1, 20)));
        await AssertFindingAsync(servers.SweepRacesAsync(read, write, race), "Stale cache of members: points has 1 key too many", Section);
        await AssertFindingAsync(
            servers.SweepLostResponsesAsync(write, loss with { Arrange = read, Only = "after UPDATE members" }),
            @"Stale cache of members: UPDATE members happened without (UNLINK|DEL) points:\*",
            Section);

        var readCurrent = With(db => GetCurrentPointsAsync(db, cache, 1));
        await servers.SweepRacesAsync(readCurrent, WriteVersionAsync, race);
        await servers.SweepLostResponsesAsync(WriteVersionAsync, loss with { Arrange = readCurrent });

        Task<HttpStatusCode> WriteVersionAsync(CancellationToken token) => servers.RunSqlAsync(Section, token, ("id", 1), ("points", 20));
    }

    [Fact]
    public async Task Repeated_write()
    {
        const string Section = "Repeated write";
        await AssertFindingAsync(
            servers.SweepLostResponsesAsync(With(db => OrderAsync(db, 1), retries: true), _loss),
            "Write to orders that a retry repeats: orders has 1 row too many",
            Section);

        await servers.SweepLostResponsesAsync(With(db => OrderOnceAsync(db, 1), retries: true), _loss);
        await servers.SweepLostResponsesAsync(OrderWithRetryAsync, _loss);

        async Task OrderWithRetryAsync(CancellationToken token)
        {
            var request = Guid.NewGuid();
            try
            {
                await servers.RunSqlAsync(Section, token, ("id", 1), ("request", request));
            }
            catch (NpgsqlException e) when (e.IsTransient)
            {
                await servers.RunSqlAsync(Section, token, ("id", 1), ("request", request));
            }
        }
    }

    [Fact]
    public async Task Writes_without_one_transaction()
    {
        const string Section = "Writes without one transaction";
        await AssertFindingAsync(
            servers.SweepLostResponsesAsync(With(async db => await BuyAsync(db, await FindAnnAsync(db))), _loss),
            "Writes to members and orders without one transaction: orders lacks 1 row",
            Section);

        await servers.SweepLostResponsesAsync(With(async db => await BuyAtOnceAsync(db, await FindAnnAsync(db))), _loss);
        await servers.SweepLostResponsesAsync(token => servers.RunSqlAsync(Section, token, ("id", 1)), _loss);

        static Task<Member> FindAnnAsync(Club db) => db.Members.SingleAsync(member => member.Id == 1);
    }

    [Fact]
    public async Task Error_after_the_commit()
    {
        const string Section = "Error after the commit";
        await AssertFindingAsync(
            servers.SweepLostResponsesAsync(With(db => JoinOrRefuseAsync(db, Email)), _loss),
            "Error after the commit: the caller got 409, although INSERT members has happened",
            Section);

        await servers.SweepLostResponsesAsync(With(db => JoinOnceAsync(db, Email)), _loss);
        await servers.SweepLostResponsesAsync(token => servers.RunSqlAsync(Section, token, ("email", Email)), _loss);
    }

    [Fact]
    public async Task Swallowed_error()
    {
        await AssertFindingAsync(
            servers.SweepLostResponsesAsync(With(db => CloseQuietlyAsync(db, 1)), _loss),
            "Swallowed error: the caller got 204, although COMMIT.* has not happened",
            "Swallowed error");

        await servers.SweepLostResponsesAsync(With(db => CloseAsync(db, 1)), _loss);
    }

    [Fact]
    public async Task Unhandled_conflict()
    {
        const string Section = "Unhandled conflict";
        await AssertFindingAsync(
            servers.SweepRacesAsync(With(db => LeaveAsync(db, 1)), _race),
            "Unhandled conflict on members: [AB] got DbUpdateConcurrencyException when its write matched no row",
            Section);

        await servers.SweepRacesAsync(With(db => LeaveOnceAsync(db, 1)), _race);
        await servers.SweepRacesAsync(token => servers.RunSqlAsync(Section, token, ("id", 1)), _race);
    }

    #region docs/fixes.md
    private static async Task AddPointAsync(Club db, int id)
    {
        var member = await db.Members.SingleAsync(member => member.Id == id);
        member.Points++;
        await db.SaveChangesAsync();
    }
    #endregion

    #region docs/fixes.md
    private static async Task AddPointInDatabaseAsync(Club db, int id) =>
        await db.Members.Where(member => member.Id == id)
            .ExecuteUpdateAsync(set => set.SetProperty(member => member.Points, member => member.Points + 1));
    #endregion

    private static async Task<HttpStatusCode> JoinAsync(Club db, string email)
    {
        if (await db.Members.AnyAsync(member => member.Email == email))
        {
            return HttpStatusCode.Conflict;
        }

        db.Members.Add(new Member { Email = email });
        await db.SaveChangesAsync();
        return HttpStatusCode.Created;
    }

    #region docs/fixes.md
    private static async Task<HttpStatusCode> JoinOnceAsync(Club db, string email)
    {
        try
        {
            db.Members.Add(new Member { Email = email });
            await db.SaveChangesAsync();
            return HttpStatusCode.Created;
        }
        catch (DbUpdateException e) when (e.InnerException is PostgresException { SqlState: PostgresErrorCodes.UniqueViolation })
        {
            return HttpStatusCode.Conflict;
        }
    }
    #endregion

    private static async Task<HttpStatusCode> RedeemAsync(Club db, int id)
    {
        var member = await db.Members.SingleAsync(member => member.Id == id);
        if (!member.HasVoucher)
        {
            return HttpStatusCode.Conflict;
        }

        member.HasVoucher = false;
        db.Orders.Add(new Order { MemberId = id });
        await db.SaveChangesAsync();
        return HttpStatusCode.OK;
    }

    #region docs/fixes.md
    private static async Task<HttpStatusCode> RedeemOnceAsync(Club db, int id)
    {
        await using var transaction = await db.Database.BeginTransactionAsync();
        var changed = await db.Members.Where(member => member.Id == id && member.HasVoucher)
            .ExecuteUpdateAsync(set => set.SetProperty(member => member.HasVoucher, false));
        if (changed == 0)
        {
            return HttpStatusCode.Conflict;
        }

        db.Orders.Add(new Order { MemberId = id });
        await db.SaveChangesAsync();
        await transaction.CommitAsync();
        return HttpStatusCode.OK;
    }
    #endregion

    #region docs/fixes.md
    private static async Task LeaveDutyAsync(Club db, int id)
    {
        if (await db.Members.CountAsync(member => member.IsOnDuty) > 1)
        {
            await db.Members.Where(member => member.Id == id)
                .ExecuteUpdateAsync(set => set.SetProperty(member => member.IsOnDuty, false));
        }
    }
    #endregion

    #region docs/fixes.md
    private static Task SerializablyAsync(Club db, Func<Task> work) => db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
    {
        await using var transaction = await db.Database.BeginTransactionAsync(System.Data.IsolationLevel.Serializable);
        await work();
        await transaction.CommitAsync();
    });
    #endregion

    private static async Task<int> GetPointsAsync(Club db, StackExchange.Redis.IDatabase cache, int id)
    {
        if (await cache.StringGetAsync($"points:{id}") is { HasValue: true } cached)
        {
            return (int)cached;
        }

        var member = await db.Members.SingleAsync(member => member.Id == id);
        await cache.StringSetAsync($"points:{id}", member.Points);
        return member.Points;
    }

    private static async Task SetPointsAsync(Club db, StackExchange.Redis.IDatabase cache, int id, int points)
    {
        await db.Members.Where(member => member.Id == id).ExecuteUpdateAsync(set => set.SetProperty(member => member.Points, points));
        await cache.KeyDeleteAsync($"points:{id}");
    }

    #region docs/fixes.md
    private static async Task<int> GetCurrentPointsAsync(Club db, StackExchange.Redis.IDatabase cache, int id)
    {
        var version = await db.Members.Where(member => member.Id == id).Select(member => member.Version).SingleAsync();
        if (await cache.StringGetAsync($"points:{id}:{version}") is { HasValue: true } cached)
        {
            return (int)cached;
        }

        var member = await db.Members.SingleAsync(member => member.Id == id);
        await cache.StringSetAsync($"points:{id}:{member.Version}", member.Points, TimeSpan.FromHours(1));
        return member.Points;
    }
    #endregion

    private static async Task OrderAsync(Club db, int id)
    {
        db.Orders.Add(new Order { MemberId = id });
        await db.SaveChangesAsync();
    }

    #region docs/fixes.md
    private static async Task OrderOnceAsync(Club db, int id)
    {
        try
        {
            db.Orders.Add(new Order { MemberId = id, RequestId = Guid.NewGuid() });
            await db.SaveChangesAsync();
        }
        catch (DbUpdateException e) when (e.InnerException is PostgresException { ConstraintName: "one_order_per_request" })
        {
            // The first attempt has stored it.
        }
    }
    #endregion

    private static async Task BuyAsync(Club db, Member member)
    {
        member.Points -= 10;
        await db.SaveChangesAsync();
        db.Orders.Add(new Order { MemberId = member.Id });
        await db.SaveChangesAsync();
    }

    #region docs/fixes.md
    private static async Task BuyAtOnceAsync(Club db, Member member)
    {
        member.Points -= 10;
        db.Orders.Add(new Order { MemberId = member.Id });
        await db.SaveChangesAsync();
    }
    #endregion

    private static async Task<HttpStatusCode> JoinOrRefuseAsync(Club db, string email)
    {
        try
        {
            db.Members.Add(new Member { Email = email });
            await db.SaveChangesAsync();
            return HttpStatusCode.Created;
        }
        catch (Exception)
        {
            return HttpStatusCode.Conflict;
        }
    }

    private static async Task<HttpStatusCode> LeaveAsync(Club db, int id)
    {
        if (await db.Members.FindAsync(id) is not { } member)
        {
            return HttpStatusCode.NotFound;
        }

        db.Members.Remove(member);
        await db.SaveChangesAsync();
        return HttpStatusCode.NoContent;
    }

    #region docs/fixes.md
    private static async Task<HttpStatusCode> LeaveOnceAsync(Club db, int id) =>
        await db.Members.Where(member => member.Id == id).ExecuteDeleteAsync() == 0 ? HttpStatusCode.NotFound : HttpStatusCode.NoContent;
    #endregion

    #region docs/fixes.md
    private static async Task RetryConflictsAsync(Club db, Func<Task> work)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await work();
                return;
            }
            catch (DbUpdateConcurrencyException) when (attempt < 5)
            {
                db.ChangeTracker.Clear();
            }
        }
    }
    #endregion

    private static async Task<HttpStatusCode> CloseQuietlyAsync(Club db, int id)
    {
        try
        {
            await CloseAsync(db, id);
        }
        catch (Exception e)
        {
            Console.WriteLine(e.Message);
        }

        return HttpStatusCode.NoContent;
    }

    private static async Task<HttpStatusCode> CloseAsync(Club db, int id)
    {
        await using var transaction = await db.Database.BeginTransactionAsync();
        await db.Orders.Where(order => order.MemberId == id).ExecuteDeleteAsync();
        await db.Members.Where(member => member.Id == id).ExecuteDeleteAsync();
        await transaction.CommitAsync();
        return HttpStatusCode.NoContent;
    }

    /// <summary>Gives a handler a new context in each run, as a request has.</summary>
    private Func<CancellationToken, Task> With(Func<Club, Task> handler, bool retries = false) => async _ =>
    {
        await using var db = new Club(servers.GetOptions(retries));
        await handler(db);
    };

    private Func<CancellationToken, Task<T>> With<T>(Func<Club, Task<T>> handler) => async _ =>
    {
        await using var db = new Club(servers.GetOptions());
        return await handler(db);
    };
}
