using Npgsql;

namespace Armadillo.Benchmarks.Suites;

/// <summary>24 classes of 10 tests, for 8 workers. A wait stands for work on another core, so two CPUs show what eight would do.</summary>
public abstract class WaitingTests(OrderDatabase database) : IClassFixture<OrderDatabase>, IAsyncLifetime
{
    public const string Schema = "CREATE TABLE t1 (id serial); CREATE TABLE t2 (id serial)";

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => database.CleanAsync();

    [Theory, MemberData(nameof(Shop.Rounds), 10, MemberType = typeof(Shop))]
    public async Task Test(int _)
    {
        await using var source = NpgsqlDataSource.Create(database.ConnectionString);
        await source.CreateCommand("INSERT INTO t1 DEFAULT VALUES").ExecuteNonQueryAsync();
        await Task.Delay(300);

        Assert.Equal(1L, await source.CreateCommand("SELECT count(*) FROM t1").ExecuteScalarAsync());
    }
}

public sealed class WaitingTests1(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests2(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests3(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests4(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests5(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests6(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests7(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests8(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests9(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests10(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests11(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests12(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests13(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests14(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests15(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests16(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests17(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests18(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests19(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests20(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests21(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests22(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests23(OrderDatabase database) : WaitingTests(database);
public sealed class WaitingTests24(OrderDatabase database) : WaitingTests(database);
