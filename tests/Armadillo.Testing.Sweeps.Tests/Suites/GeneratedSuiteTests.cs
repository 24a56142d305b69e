using Armadillo.Testing.Sweeps.Suites;
using static Armadillo.Testing.Sweeps.Tests.Suites.SimulatedBank;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

/// <summary>Generates recorded suites from seeds, and checks what must hold for the report of any suite.</summary>
public sealed class GeneratedSuiteTests
{
    private static int SeedCount => Matrix.Choose(usual: 50, inMatrix: 150);

    [Fact]
    [Slow]
    public async Task The_rows_are_the_same_in_any_order_of_the_tests()
    {
        foreach (var seed in Enumerable.Range(1, SeedCount))
        {
            var random = new Random(seed);
            var tests = Generate(random);
            var expected = await RunAsync(tests);
            for (var shuffle = 0; shuffle < 3; shuffle++)
            {
                random.Shuffle(tests);
                var actual = await RunAsync(tests);
                Assert.Equal([$"seed {seed}", .. expected.Rows], [$"seed {seed}", .. actual.Rows]);
                Assert.Equal(expected.Ledger.Counts, actual.Ledger.Counts);
            }
        }
    }

    [Theory]
    [InlineData(3)]
    [MatrixData(4)]
    [MatrixData(7)]
    public async Task The_shards_together_have_each_row_and_each_request_of_a_whole_run_once(int count)
    {
        foreach (var seed in Enumerable.Range(1, SeedCount))
        {
            var random = new Random(seed);
            var tests = Generate(random);
            var whole = await RunAsync(tests);
            var shards = new List<SimulatedRun>();
            foreach (var number in Enumerable.Range(1, count))
            {
                random.Shuffle(tests);
                shards.Add(await RunAsync(tests, $"{number}/{count}"));
            }

            var (expected, counts) = (whole.Ledger.Counts, shards.ConvertAll(shard => shard.Ledger.Counts));
            Assert.Equal(
                [$"seed {seed}", .. whole.Rows.Order(StringComparer.Ordinal)],
                [$"seed {seed}", .. shards.SelectMany(shard => shard.Rows).Order(StringComparer.Ordinal)]);
            Assert.All(counts, part => Assert.Equal(expected.Total, part.Total));
            Assert.Equal(expected.Covered, counts.Sum(part => part.Covered));
            Assert.Equal(expected.WithoutWrite, counts.Sum(part => part.WithoutWrite));
            Assert.Equal(expected.LeftOut, counts.Sum(part => part.LeftOut));
        }
    }

    [Fact]
    public async Task No_request_endpoint_or_gap_is_missing_from_the_report()
    {
        var verdicts = new HashSet<RouteVerdict>();
        foreach (var seed in Enumerable.Range(1, SeedCount))
        {
            var tests = Generate(new Random(seed));
            var calls = tests.SelectMany(test => test.Calls).ToLookup(call => call.Route);
            var ledger = (await RunAsync(tests)).Ledger;
            var rows = ledger.ListRows().ToDictionary(row => row.Name);
            verdicts.UnionWith(rows.Values.Select(row => row.Verdict));

            Assert.Equal(tests.Sum(test => test.Calls.Length), ledger.Counts.Total);
            Assert.Equal(calls[Redeem].Count() + calls[Upload].Count(), ledger.Counts.LeftOut);
            Assert.All(Called.Append(Untested), route => Assert.Contains(route, rows));
            Assert.All(rows.Values, row => Assert.Equal(row.Verdict == RouteVerdict.Passed, row.Remarks.Length == 0));
            AssertRemarks(Redeem, "it got 201, and its copy 404");
            AssertRemarks(Upload, "it is a stream");
            AssertRemarks(Plan, $"not covered: {UnreadColumn}");
            AssertRemarks(Search, "it wrote nothing to an observed server before it responded");
            AssertRemarks(Comment, "");

            void AssertRemarks(string route, string remarks) =>
                Assert.Equal(calls.Contains(route) ? remarks : "no test of this run has called it", rows[route].Remarks);
        }

        Assert.Equal([RouteVerdict.WrongData, RouteVerdict.Passed, RouteVerdict.PartlySwept, RouteVerdict.NotSwept], verdicts.Order());
    }

    [Fact]
    public async Task Each_bug_that_the_data_of_some_test_can_show_is_found()
    {
        foreach (var seed in Enumerable.Range(1, SeedCount))
        {
            var tests = Generate(new Random(seed));
            var findings = (await RunAsync(tests)).Ledger.ListRows().Where(row => row.Verdict == RouteVerdict.WrongData).ToList();

            Assert.Equal(tests.Any(WithdrawsTheLastMoney), findings.Exists(row => row.Name == Withdraw));
            Assert.Equal(tests.Any(AddsBonusAndDepositToOneAccount), findings.Exists(row => row.Name == $"{Bonus} + {Deposit}"));
        }
    }

    [Fact]
    public async Task What_is_kept_does_not_grow_with_the_tests()
    {
        var tests = Generate(new Random(7));
        var once = await RunAsync(tests);
        var often = await RunAsync([.. Enumerable.Repeat(tests, 20).SelectMany(suite => suite)]);

        Assert.Equal(CountEntries(once), CountEntries(often));

        static int CountEntries(SimulatedRun run) => run.Ledger.ListRows().Sum(row => row.Sweeps.Count);
    }

    private static bool AddsBonusAndDepositToOneAccount(GeneratedTest test) =>
        test.Calls.Any(call => call.Route == Bonus && test.Calls.Contains(call with { Route = Deposit }));

    private static bool WithdrawsTheLastMoney(GeneratedTest test)
    {
        var balances = new Dictionary<int, int> { [1] = test.Balance, [2] = test.Balance };
        foreach (var (route, account) in test.Calls)
        {
            if (route == Withdraw && balances[account] is >= Amount and < 2 * Amount)
            {
                return true;
            }

            balances[account] += route switch
            {
                Withdraw when balances[account] >= Amount => -Amount,
                Deposit => Amount,
                Bonus => 1,
                _ => 0,
            };
        }

        return false;
    }

    private static GeneratedTest[] Generate(Random random)
    {
        int[] balances = [0, 10, 20, 1000];
        return [.. Enumerable.Range(0, random.Next(1, 9)).Select(_ => new GeneratedTest(balances[random.Next(4)], [.. ListCalls()]))];

        IEnumerable<BankCall> ListCalls() =>
            Enumerable.Range(0, random.Next(5)).Select(_ => new BankCall(Called[random.Next(Called.Count)], random.Next(1, 3)));
    }

    private static async Task<SimulatedRun> RunAsync(GeneratedTest[] tests, string? shard = null)
    {
        var run = new SimulatedRun(shard: shard);
        run.Ledger.AddEndpoints(Called.Append(Untested));
        foreach (var test in tests)
        {
            await run.AddTestAsync(test.Balance, test.Calls);
        }

        return run;
    }

    private sealed record GeneratedTest(int Balance, BankCall[] Calls);
}
