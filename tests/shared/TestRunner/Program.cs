using System.CommandLine;
using TestRunner;

if (args is [CpuMeter.Option, var cpuFile, .. var measured])
{
    return CpuMeter.Run(cpuFile, measured);
}

var assemblies = new Argument<FileInfo[]>("assemblies") { Description = "Test assemblies, in the order in which they start" };
var strict = new Option<bool>("--strict") { Description = "Do not rerun failed tests" };
var jobs = new Option<int>("--jobs") { Description = "How many assemblies run at the same time", DefaultValueFactory = _ => 3 };
var timeout = new Option<int>("--timeout")
{
    Description = "Seconds after which a test host is stopped",
    DefaultValueFactory = _ => 2400,
};
var filter = new Option<string>("--filter") { Description = "Selects tests, as for dotnet test" };
var flakyFile = new Option<FileInfo>("--flaky-file") { Description = "Receives the failures of flaky tests", Required = true };
var timesDirectory = new Option<DirectoryInfo>("--times-directory") { Description = "Receives the times of all projects and tests" };
var command = new RootCommand("Runs test assemblies and ends with one line: N passed, N failed, N skipped.")
{
    assemblies, strict, jobs, timeout, filter, flakyFile, timesDirectory,
};
command.SetAction(async arguments =>
{
    var allowsSkips = Environment.GetEnvironmentVariable("CI") is null or "";
    var verdict = new Verdict(arguments.GetRequiredValue(flakyFile), allowsSkips, Console.Out);
    using var host = new TestHost(TimeSpan.FromSeconds(arguments.GetValue(timeout)), arguments.GetValue(filter));
    var runs = await Schedule.RunAsync(host, arguments.GetRequiredValue(assemblies), arguments.GetValue(jobs));
    if (arguments.GetValue(timesDirectory) is { } times)
    {
        TimeReport.Write(runs, times);
    }

    var flaky = arguments.GetValue(strict) ? [] : await new Reruns(host.RunAsync, Console.Out).FindFlakyAsync(runs);
    if (host.Undiscovered.GetDirectories().Length is > 0 and var count)
    {
        Console.WriteLine($"{count} test methods were not discovered for lack of data; see \"Conformance checks\" in tests/README.md.");
    }

    return verdict.Report(runs, flaky) ? 0 : 1;
});
return await command.Parse(args).InvokeAsync();
