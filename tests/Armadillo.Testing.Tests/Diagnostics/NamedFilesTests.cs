using System.Collections.Concurrent;
using System.IO.Compression;
using System.Text.RegularExpressions;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.ContinuousIntegration;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Isolation;
using Microsoft.Extensions.DependencyInjection;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Diagnostics;

/// <summary>People read the messages of a failed test after the run has ended. Every file that they name must still be there.</summary>
[Slow]
public sealed class NamedFilesTests() : TestsInDirectory("armadillo-named-")
{
    private static readonly Condition _never = Condition.LogLine("never");

    private static readonly InstanceSpec _server = Shell("server", "rm hang-once || echo up; exec sleep 1000") with
    {
        Ports = [new PortSpec("main")],
        Readiness = Condition.LogLine("^up$"),
        ForbiddenLogTexts = ["corrupt"],
        Prepare = (plan, token) => Armadillo.Testing.Kits.SecretFile.WriteAsync(
            Armadillo.Testing.Kits.SecretFile.GetUserSecretPath(plan, "key"), "a secret of the user", token),
    };

    private static readonly Dictionary<string, Func<Topology, Task>> _failures = new()
    {
        ["assertion"] = _ => throw new InvalidOperationException("expected 3, seen 2"),
        ["wait"] = topology => topology.WaitAsync(_never, topology["server"], TimeSpan.FromMilliseconds(1)),
        ["heal"] = async topology =>
        {
            await using var kill = await topology.Faults.KillAsync(topology["server"]);
            await File.WriteAllTextAsync(Path.Combine(topology["server"].Directories.Root, "hang-once"), "");
            topology.TestDeadline = Deadline.After(TimeSpan.Zero, TimeProvider.System);
        },
        ["ineffective fault"] = topology => topology.Faults.RefuseConnectionsAsync(topology["server"]),
        ["crash"] = async topology =>
        {
            await topology["server"].SignalAsync(ProcessSignal.Kill);
            await topology.WaitAsync(_never, topology["server"], TimeSpan.FromMinutes(1));
        },
        ["cleanup"] = topology => File.WriteAllTextAsync(Path.Combine(topology["server"].Directories.Temporary, Mess.Stubborn), ""),
        ["leftovers"] = topology => File.WriteAllTextAsync(Path.Combine(topology["server"].Directories.Temporary, "forgotten"), ""),
        ["forbidden log text"] = topology => File.AppendAllTextAsync(topology["server"].Log.StandardOutputPath, "corrupt\n"),
        ["added server"] = async topology =>
        {
            var added = await topology.AddInstanceAsync(_server with { Name = "added" });
            await topology.WaitAsync(_never, added, TimeSpan.FromMilliseconds(1));
        },
        ["replaced topology"] = async topology =>
        {
            await topology.RemoveInstanceAsync(topology["server"]);
            throw new InvalidOperationException("expected 3, seen 2");
        },
    };

    private readonly ConcurrentQueue<string> _texts = [];

    public static TheoryData<string> Failures => [.. _failures.Keys];

    private string Workspaces => Directory.CreateDirectory(Path.Combine(Root, "workspaces")).FullName;

    [Theory]
    [MemberData(nameof(Failures))]
    public async Task Every_file_that_a_failed_test_names_exists_after_the_run(string failure)
    {
        var (directory, hasFailed) = await RunAsync(_failures[failure]);

        Assert.True(hasFailed);
        AssertNamedFilesExist(directory);
        Assert.Contains(FindPaths(), path => path.EndsWith(".failure.zip", StringComparison.Ordinal));
        Assert.Equal([directory], Directory.GetDirectories(Workspaces));
        Assert.Empty(Directory.GetDirectories(directory, "user-secrets", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_test_that_expects_a_timeout_keeps_nothing()
    {
        var (_, hasFailed) = await RunAsync(topology => Assert.ThrowsAsync<WaitTimeoutException>(() => _failures["wait"](topology)));

        Assert.False(hasFailed);
        Assert.Empty(Directory.GetDirectories(Workspaces));
    }

    [Fact]
    public async Task The_option_Retention_still_deletes_everything()
    {
        var (_, hasFailed) = await RunAsync(_failures["wait"], Retention.Delete);

        Assert.True(hasFailed);
        Assert.Empty(Directory.GetDirectories(Workspaces));
    }

    [Fact]
    public async Task The_files_of_a_wait_that_timed_out_without_an_adapter_exist_after_the_stop()
    {
        await using var container = new TestServiceContainer(options => options.RootDirectory = Workspaces);
        await using var topology = await container.Starter.StartAsync(Topology(_server));

        _texts.Enqueue((await Assert.ThrowsAsync<WaitTimeoutException>(() => _failures["wait"](topology))).Message);
        await topology.StopAsync();

        AssertNamedFilesExist(topology.Workspace.Directory);
    }

    [Fact]
    public async Task A_file_that_a_failed_preparation_names_exists_afterwards()
    {
        await using var container = new TestServiceContainer(options => options.RootDirectory = Workspaces);
        var server = _server with
        {
            Prepare = async (plan, token) =>
            {
                var path = Path.Combine(plan.Self.Directories.Log, "setup.log");
                await File.WriteAllTextAsync(path, "why", token);
                throw new InvalidOperationException($"See {path}.");
            },
        };

        _texts.Enqueue((await Assert.ThrowsAsync<SpecException>(() => container.Starter.StartAsync(Topology(server)))).Message);

        AssertNamedFilesExist(Assert.Single(Directory.GetDirectories(Workspaces)));
    }

    private void AssertNamedFilesExist(string directory)
    {
        var paths = FindPaths();
        Assert.Contains(paths, path => path.StartsWith(directory, StringComparison.Ordinal));
        Assert.DoesNotContain(paths, path => !Path.Exists(path));
    }

    /// <summary>Finds the paths below the root in all texts, and in the failure bundles that they name.</summary>
    private List<string> FindPaths()
    {
        var paths = _texts.SelectMany(Find).Distinct().ToList();
        return [.. paths.Concat(paths.Where(path => path.EndsWith(".zip", StringComparison.Ordinal)).SelectMany(ReadZip).SelectMany(Find))];

        IEnumerable<string> Find(string text) => Regex.Matches(text, Regex.Escape(Root) + @"[\w./-]*\w").Select(match => match.Value);

        static IEnumerable<string> ReadZip(string path)
        {
            using var zip = ZipFile.OpenRead(path);
            foreach (var entry in zip.Entries)
            {
                using var reader = new StreamReader(entry.Open());
                yield return reader.ReadToEnd();
            }
        }
    }

    /// <summary>Runs a test and then one that passes, ends the fixture and the run, and collects what people see of the first.</summary>
    private async Task<(string Directory, bool HasFailed)> RunAsync(Func<Topology, Task> bodyAsync, Retention? retention = null)
    {
        var progress = new ConcurrentQueue<string>();
        await using var run = new AssemblyRun(progress.Enqueue);
        using var entered = run.Enter();
        ShellFixture fixture = null!;
        fixture = new ShellFixture(Workspaces, _server)
        {
            AllowLinkFaults = true,
            Options = tests => (tests.BundleDirectory, tests.AfterCrash) = (Path.Combine(Root, "bundles"), CrashBehavior.FreshTopology),
            AddServices = services => services
                .AddSingleton<ILeftoverCheck>(new Mess(() => fixture.Topology))
                .AddSingleton<ITestCleanup>(new Mess(() => fixture.Topology))
                .Configure<ArmadilloOptions>(options =>
                    (options.Retention, options.Crashes.StackTimeout) = (retention ?? options.Retention, TimeSpan.Zero)),
        };
        await fixture.StartAsync();
        var topology = fixture.Topology;

        var scope = await run.BeginAsync(new Test("fails", _texts.Enqueue), typeof(object), [fixture], []);
        await File.AppendAllTextAsync(topology["server"].Log.StandardOutputPath, "a line for the log slice\n");
        var failure = await Record.ExceptionAsync(() => bodyAsync(topology));
        var problems = await scope.EndAsync(failure is null ? TestOutcome.Passed : TestOutcome.Failed, failure);
        var annotations = new CiReport(name => name == "GITHUB_ACTIONS" ? "true" : null, _texts.Enqueue, TimeProvider.System);
        foreach (var problem in problems.Append(failure).OfType<Exception>())
        {
            _texts.Enqueue(problem.ToString());
            annotations.Annotate("It failed", problem, failure, typeof(NamedFilesTests), method: null);
        }

        var next = await run.BeginAsync(new Test("passes", static _ => { }), typeof(object), [fixture], []);
        Assert.Empty(await next.EndAsync(TestOutcome.Passed, failure: null));

        // A fresh topology on which nothing has failed is deleted as usual.
        var fresh = fixture.Topology == topology ? null : fixture.Topology.Workspace.Directory;
        await fixture.StopAsync();
        progress.Where(line => fresh is null || !line.Contains(fresh, StringComparison.Ordinal)).ToList().ForEach(_texts.Enqueue);
        return (topology.Workspace.Directory, failure is not null || problems.Count > 0);
    }

    private sealed class Test(string name, Action<string> write) : ITestRun
    {
        TestIdentity ITestRun.Test { get; } = new(name, name);

        public CancellationToken CancellationToken => CancellationToken.None;

        public void WriteOutput(string text) => write(text);

        public void Attach(string name, string path) => write(path);
    }

    /// <summary>Temporary files are leftovers, and one of them makes the cleanup fail.</summary>
    private sealed class Mess(Func<Topology> getTopology) : ILeftoverCheck, ITestCleanup
    {
        public const string Stubborn = "stubborn";

        public string Kind => "file";

        private IEnumerable<string> Files => getTopology().Instances.SelectMany(server => Directory.GetFiles(server.Directories.Temporary));

        public Task<IReadOnlyCollection<string>> ListAsync(CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyCollection<string>>([.. Files.Select(path => Path.GetFileName(path))]);

        public Task RemoveAsync(string item, CancellationToken cancellationToken)
        {
            File.Delete(Files.Single(path => Path.GetFileName(path) == item));
            return Task.CompletedTask;
        }

        public Task<IReadOnlyList<string>> UndoAsync(CancellationToken cancellationToken) =>
            Files.FirstOrDefault(path => Path.GetFileName(path) == Stubborn) is { } path
                ? throw new IOException($"'{path}' cannot be undone.")
                : Task.FromResult<IReadOnlyList<string>>([]);

        public Task WaitUntilRecoveredAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
