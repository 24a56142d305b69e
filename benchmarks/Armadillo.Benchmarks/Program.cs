using Armadillo.Benchmarks;
using Armadillo.Benchmarks.Features;

if (args is ["once", var way])
{
    await CoreStart.RunOnceAsync(way);
    return 0;
}

if (args is ["features", ..])
{
    return await FeatureBenchmark.RunAsync(args[1..]);
}

if (args is ["suite-shapes", _, ..])
{
    return await SuiteShapes.RunAsync(args[1..]);
}

if (args is ["check-transactions"])
{
    return TransactionCost.Run();
}

if (args is ["check-histories", _] or ["check-histories", _, "--cold"])
{
    return HistoryChecks.Run(args[1], warmsUp: args.Length == 2);
}

var benchmarks = new Dictionary<string, (string About, Func<Task> Run)>
{
    ["exit-latency"] = ("from the death of an instance to the end of a pending wait", ExitLatency.RunAsync),
    ["start-ratio"] = ("a cluster's start against a script that knows everything in advance", StartRatio.RunAsync),
    ["core-start"] = ("redis, and the report of a wrong option: the core against Process.Start and a poll every 25 ms", CoreStart.RunAsync),
    ["one-test"] = ("dotnet test with one test of a sample against a run without a test", OneTest.RunAsync),
    ["suite-shapes"] = ("dotnet test of ten whole suites against Testcontainers with Respawn, and the limit", SuiteShapes.RunAsync),
    ["sweeps"] = ("a race, a crash and a lost response, failing and passing, against a loop", SweepTimes.RunAsync),
    ["sample-sweep"] = ("dotnet test of samples/SuiteSweep with and without its sweep; the runs, resets and waits", SampleSweep.RunAsync),
    ["failover"] = ("a killed dbserver until it is FAILED, and GOOD again", Failover.RunAsync),
    ["log-flood"] = ("100 MB/s on both streams of one instance while another starts", LogFlood.RunAsync),
    ["log-scan"] = ("the scanner on a log of 1 GB beside grep -c", LogScan.RunAsync),
    ["idle-watch"] = ("what 32 idle instances cost", IdleCost.RunAsync),
    ["cycles"] = ("300 starts and stops in one process", Cycles.RunAsync),
    ["test-overhead"] = ("a lease, a failure point and an empty test on a running cluster", TestOverhead.RunAsync),
    ["link-latency"] = ("requests, connections and a stream through a link against the direct way", LinkLatency.RunAsync),
    ["observed-link"] = ("queries through a link that reads the protocol against the direct way", ObservedLink.RunAsync),
    ["unmatched-point"] = ("queries through such a link with and without a point that does not select them", UnmatchedPoint.RunAsync),
    ["recording"] = ("queries through such a link with and without a recording, and its memory", RecordingCost.RunAsync),
    ["emulator-start"] = ("the emulator's roles against a bare web server: spawn to first 200, memory", EmulatorStart.RunAsync),
    ["aql-scaling"] = ("the emulator's COLLECT, traversal, join and IN on ten times the data", AqlScaling.RunAsync),
    ["arango-databases"] = ("a migrated ArangoDB database for each test, with more and more documents", ArangoDatabases.RunAsync),
    ["cluster-memory"] = ("the memory of an emulated cluster during 1,000 tests with a database each", ClusterMemory.RunAsync),
    ["seeded-reset"] = ("the reset of the SQL kits after three changed rows of 100, 100,000 and 1,000,000", SeededReset.RunAsync),
    ["failing-run"] = ("300 failing tests on 50,000 seeded rows, with and without their changed rows", FailingRun.RunAsync),
    ["seeded-kits"] = ("the reset of Redis, MongoDB, ArangoDB and RabbitMQ with a large and a small seed", SeededKits.RunAsync),
    ["agency-notice"] = ("a write in the agency until a watcher sees it, compared with a poll every 0.5 s", AgencyWatchLatency.RunAsync),
    ["bundle"] = ("the failure bundle of a cluster of 8 servers", BundleWriting.RunAsync),
    ["failure-point"] = ("an inactive failure point against an empty loop", FailurePointCost.RunAsync),
    ["history"] = ("recording a million operations on 1,000 keys against reading the clock, and checking them", HistoryCost.RunAsync),
    ["launch"] = ("the launcher against Process.Start", Launch.RunAsync),
};
if (args is not [var name] || !benchmarks.TryGetValue(name, out var benchmark))
{
    Console.Error.WriteLine("usage: dotnet run -c Release --project benchmarks/Armadillo.Benchmarks -- <name>");
    foreach (var (known, (about, _)) in benchmarks)
    {
        Console.Error.WriteLine($"  {known,-15} {about}");
    }

    Console.Error.WriteLine($"  {FeatureBenchmark.Usage}");
    Console.Error.WriteLine($"  {SuiteShapes.Usage}");
    Console.Error.WriteLine("  check-histories FOLDER [--cold]   the verdict and times of the checker for each of Jepsen's etcd logs");
    Console.Error.WriteLine("  check-transactions                the time of the checker for 100,000 generated transactions");
    return 64;
}

Console.WriteLine($"{name}: {benchmark.About}");
Console.WriteLine($"before: {Machine.Describe()}");
await benchmark.Run();
Console.WriteLine($"after:  {Machine.Describe()}");
return 0;
