using System.IO.Compression;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Processes;
using Armadillo.Testing.Tests.Isolation;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Bundles;

public sealed class HeapProfileTests() : TestsInDirectory("armadillo-heap-")
{
    [Fact]
    [Needs("g++", "valgrind")]
    public async Task A_setting_adds_heap_profiles_to_failure_bundles()
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        var crasher = Shells.Shell("crasher", "") with
        {
            Program = Programs.Crasher.Build(),
            Arguments = _ => ["leak", "serve"],
            Readiness = Condition.LogLine("serving"),
        };
        var fixture = new ShellFixture(Root, crasher)
        {
            Options = options => options.BundleDirectory = Root,
            AddServices = services => services.Configure<ArmadilloOptions>(options => options.Lifecycle.Wrapper = ServerWrapper.Massif),
        };
        await fixture.StartAsync();
        var scope = await run.BeginAsync(new FakeTest("fails"), typeof(object), [fixture], []);

        await scope.EndAsync(TestOutcome.Failed, new InvalidOperationException("expected 3, seen 2"));

        using var zip = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(Root, "*.zip")));
        using var reader = new StreamReader(zip.GetEntry("crasher-heap-profile.txt")!.Open());
        Assert.Matches(@"\(heap allocation functions\) malloc/new/new\[\](.|\n)*forget_block", await reader.ReadToEndAsync());
        await fixture.Topology["crasher"].StopAsync();
        Assert.Single(Directory.GetFiles(fixture.Topology["crasher"].Directories.Log, "heap.*.massif"));
        await fixture.StopAsync();
    }

    [Fact]
    public void Programs_without_symbols_are_recognized()
    {
        var stripped = Path.Combine(Root, "stripped");
        byte[] header = [0x7F, .. "ELF"u8, 2, 1, .. new byte[58]];
        File.WriteAllBytes(stripped, header);

        Assert.False(ProgramFile.HasSymbols(stripped));
        Assert.True(ProgramFile.HasSymbols("/bin/sh"));
    }
}
