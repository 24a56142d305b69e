using System.Diagnostics;
using System.Globalization;
using Armadillo.Benchmarks.SweptShop;
using Armadillo.Testing;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Postgres;
using Npgsql;

namespace Armadillo.Benchmarks;

/// <summary>
/// Three small sweeps without an invariant, failing and passing: as the first sweep of a fixture, and as a later one. A loop over
/// <c>Task.WhenAll</c> runs beside the race.
/// </summary>
internal static class SweepTimes
{
    private const int Rounds = 3;
    private const int LoopTries = 50;

    private delegate Task Sweep(ShopSystem shop, Func<CancellationToken, Task> action, Action<string> output);

    public static async Task RunAsync()
    {
        var loop = new Series($"a loop of {LoopTries} tries");
        var series = new List<Series>();
        foreach (var isWrong in new[] { true, false })
        {
            series.AddRange(await MeasureAsync("race", "stock", isWrong, RaceAsync));
            series.AddRange(await MeasureAsync("crash", "orders", isWrong, CrashAsync));
            series.AddRange(await MeasureAsync("lost response", "payments", isWrong, LoseResponsesAsync));
        }

        for (var round = 0; round < Rounds; round++)
        {
            loop.Add(await LoopAsync());
        }

        Series.Print([.. series, loop]);
    }

    private static Task RaceAsync(ShopSystem shop, Func<CancellationToken, Task> action, Action<string> output) =>
        shop.SweepRacesAsync(action, new RaceOptions { Output = output });

    private static Task CrashAsync(ShopSystem shop, Func<CancellationToken, Task> action, Action<string> output) =>
        shop.SweepAsync(shop["web"], action, new SweepOptions { Output = output });

    private static Task LoseResponsesAsync(ShopSystem shop, Func<CancellationToken, Task> action, Action<string> output) =>
        shop.SweepLostResponsesAsync(action, new SweepOptions { Output = output }, shop["web"]);

    private static async Task<Series[]> MeasureAsync(string kind, string resource, bool isWrong, Sweep sweep)
    {
        var name = $"{kind}, {(isWrong ? "failing" : "passing")}";
        var path = $"/{(isWrong ? "wrong" : "right")}/{resource}";
        Series[] series = [new($"{name}, first"), new($"{name}, later")];
        for (var round = 1; round <= Rounds; round++)
        {
            await using var shop = new ShopSystem();
            await shop.StartAsync();
            foreach (var times in series)
            {
                var profile = new SweepProfile();
                var hasFailed = await FailsAsync(() => sweep(shop, token => shop.PostAsync(path, token), profile.Add));
                times.Add(profile.End());
                if (hasFailed != isWrong)
                {
                    throw new InvalidOperationException($"The sweep \"{name}\" has the wrong verdict.");
                }

                if (round == Rounds)
                {
                    Console.WriteLine($"{times.Name}: {profile}");
                }
            }
        }

        return series;
    }

    private static async Task<bool> FailsAsync(Func<Task> sweep)
    {
        try
        {
            await sweep();
            return false;
        }
        catch (SweepException e) when (e.Findings != SweepFindings.None)
        {
            return true;
        }
    }

    /// <summary>What a test does without a sweep: it resets the one row, sends two requests at once, and checks the row.</summary>
    private static async Task<TimeSpan> LoopAsync()
    {
        await using var shop = new ShopSystem();
        await shop.StartAsync();
        var begin = Stopwatch.GetTimestamp();
        await using var database = NpgsqlDataSource.Create(shop["db"].Access["connectionString"]);
        await using var reset = database.CreateCommand("UPDATE stock SET count = 10");
        await using var read = database.CreateCommand("SELECT count FROM stock");
        var hits = 0;
        for (var tries = 0; tries < LoopTries; tries++)
        {
            await reset.ExecuteNonQueryAsync();
            await Task.WhenAll(shop.PostAsync("/wrong/stock", default), shop.PostAsync("/wrong/stock", default));
            hits += await read.ExecuteScalarAsync() is 8 ? 0 : 1;
        }

        Console.WriteLine($"the loop hit the race in {hits} of {LoopTries} tries");
        return Stopwatch.GetElapsedTime(begin);
    }

    [ObserveConnections]
    private sealed class ShopSystem() : SystemFixture(
        new PostgresSpec { Name = "db", Migrations = [SqlMigration.FromSql(Shop.Schema)] },
        new ApplicationSpec<Shop>("web") { Environment = { ["ConnectionStrings__Shop"] = "{db:connectionString}" } })
    {
        public async Task PostAsync(string path, CancellationToken cancellationToken)
        {
            using var response = await this["web"].HttpClient.PostAsync(path, content: null, cancellationToken);
            response.EnsureSuccessStatusCode();
        }
    }

    /// <summary>The time of a sweep by its lines of progress. Steps that differ only in their numbers are added up.</summary>
    private sealed class SweepProfile
    {
        private readonly long _begin = Stopwatch.GetTimestamp();
        private readonly OrderedDictionary<string, TimeSpan> _times = [];
        private string _step = "before the first run";
        private TimeSpan _stepStart;

        public void Add(string line)
        {
            End();
            var step = line[(line.IndexOf(':', StringComparison.Ordinal) + 1)..];
            _step = string.Concat(step.TakeWhile(letter => !char.IsAsciiDigit(letter) && letter != '\n')).Trim();
        }

        /// <summary>Ends the current step, and returns the time of the sweep so far.</summary>
        public TimeSpan End()
        {
            var now = Stopwatch.GetElapsedTime(_begin);
            _times[_step] = _times.GetValueOrDefault(_step) + now - _stepStart;
            _stepStart = now;
            return now;
        }

        public override string ToString() => string.Join("; ", _times
            .Where(step => step.Value > TimeSpan.FromMilliseconds(50))
            .Select(step => string.Create(CultureInfo.InvariantCulture, $"{step.Key} {step.Value.TotalSeconds:0.0} s")));
    }
}
