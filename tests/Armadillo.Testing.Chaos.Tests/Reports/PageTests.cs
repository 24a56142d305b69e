using System.IO.Compression;
using Armadillo.Testing.Chaos.Tests.Runs;
using Armadillo.Testing.Tests.Baselines;
using Armadillo.Testing.Tests.Bundles;
using static Armadillo.Testing.Chaos.Tests.Runs.Nodes;
using IFrame = PuppeteerSharp.IFrame;

namespace Armadillo.Testing.Chaos.Tests.Reports;

/// <summary>
/// The failure bundle of a run, in a browser. Screenshots are in the directory <c>pictures</c> next to the test assembly.
/// </summary>
public sealed class PageTests(Browser browser) : IClassFixture<Browser>, IDisposable
{
    private const string Markup = "</script><img src=x onerror=broken()>";

    private readonly string _directory = Directory.CreateTempSubdirectory("chaos-bundles-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    [Needs("chromium")]
    public async Task The_bundle_draws_thousands_of_operations_under_their_fault_with_the_violation_marked()
    {
        var operationCount = Matrix.Choose(usual: 10_000, inMatrix: 50_000);
        var bundle = await WriteBundleAsync(operationCount);
        await using var page = await browser.OpenAsync(1280, "light");
        await page.SetOfflineModeAsync(true);

        await page.GoToAsync(new Uri(Path.Combine(bundle, "index.html")).AbsoluteUri, timeout: 0);

        var frame = await (await page.QuerySelectorAsync("#frames iframe")).ContentFrameAsync();
        var total = File.ReadLines(Path.Combine(bundle, "files", "chaos-run-1", "history.jsonl")).Count();
        Assert.InRange(total, operationCount, int.MaxValue);
        Assert.InRange(await CountShownAsync(frame), 1, total / 2);
        await frame.EvaluateExpressionAsync("$('whole').click()");
        Assert.Equal(total, await CountShownAsync(frame));
        Assert.Contains(
            Markup, await frame.EvaluateExpressionAsync<string>("$('evidence').lastChild.textContent"), StringComparison.Ordinal);
        foreach (var color in new[] { "succeeded", "fault", "bad" })
        {
            Assert.True(await HasColorAsync(frame, color), $"Nothing is drawn as {color}.");
        }

        var pictures = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "pictures")).FullName;
        await page.ScreenshotAsync(Path.Combine(pictures, "whole-run.png"));

        await frame.EvaluateExpressionAsync("$('violation').click()");

        Assert.InRange(await CountShownAsync(frame), 1, total / 2);
        const string PointAtViolation = "findText(toX(evidence.at(-1).end), toLaneY(evidence.at(-1)) + 5)";
        Assert.Contains(Markup, await frame.EvaluateExpressionAsync<string>(PointAtViolation), StringComparison.Ordinal);
        await page.ScreenshotAsync(Path.Combine(pictures, "violation.png"));
        Assert.Empty(browser.ScriptErrors);
    }

    [Fact]
    [Needs("chromium")]
    public async Task The_page_marks_every_lost_value_and_names_the_server_of_each_client()
    {
        var store = new Store();
        string[] lost = ["3", "4", "5", "6", "7"];
        await using var tests = new TestSeries<Nodes>(() => new Nodes());
        var workload = Workload.Set(AddAsync, store.ReadSetAsync);
        var nemesis = Do("waiting", () => { }).Until("enough was added", _ => Task.FromResult(store.Elements.Count > 20));
        await tests.RunAsync(async () =>
            (await FailAsync(Chaos.On(tests.Fixture.Topology).With(nemesis).Run(workload, clients: 2))).SaveHistory(_directory));
        await using var page = await browser.OpenAsync(1280, "light");

        await page.GoToAsync(new Uri(Path.Combine(_directory, "history.html")).AbsoluteUri, timeout: 0);

        Assert.Equal(
            lost.Select(value => $"add \"{value}\" -> ok"),
            (await page.EvaluateExpressionAsync<string[]>("affected.filter(isShown).map(o => o.text)")).Order(StringComparer.Ordinal));
        Assert.Equal(["client 0 (node-1)", $"client 1 ({Markup})"], await page.EvaluateExpressionAsync<string[]>("[0, 1].map(nameClient)"));
        var pictures = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "pictures")).FullName;
        await page.ScreenshotAsync(Path.Combine(pictures, "lost-values.png"));
        Assert.Empty(browser.ScriptErrors);

        Task AddAsync(ChaosClient client, string set, string value, CancellationToken token)
        {
            client.Server ??= client.Number == 1 ? Markup : null;
            _ = client.Pick([tests.Fixture["node-1"]]);
            return lost.Contains(value) ? Task.CompletedTask : store.AddAsync(client, set, value, token);
        }
    }

    private static Task<int> CountShownAsync(IFrame frame) =>
        frame.EvaluateExpressionAsync<int>("parseInt($('count').textContent.replaceAll(',', ''))");

    private static Task<bool> HasColorAsync(IFrame frame, string name) => frame.EvaluateFunctionAsync<bool>(
        """
        name => {
          const [red, green, blue] = color(name).match(/\w\w/g).map(digits => parseInt(digits, 16));
          const pixels = pen.getImageData(0, 0, canvas.width, canvas.height).data;
          return pixels.some((value, i) => i % 4 === 0 && value === red && pixels[i + 1] === green && pixels[i + 2] === blue);
        }
        """,
        name);

    /// <returns>The directory with the content of the bundle.</returns>
    private async Task<string> WriteBundleAsync(int operationCount)
    {
        var (store, readCount) = (new Store(), 0);
        var workload = Workload.Register(ReadAsync, store.WriteAsync);
        var nemesis = Nemesis.Suspend(Target.Leader).Until("enough was read", _ => Task.FromResult(readCount >= operationCount));
        var options = Quick with { OperationInterval = TimeSpan.Zero, RecoveryTimeout = TimeSpan.FromMinutes(5) };
        await using var tests = new TestSeries<Nodes>(() => new Nodes { BundleDirectory = _directory });

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => tests.RunAsync(() => Chaos.On(tests.Fixture.Topology).With(nemesis).Run(workload).CheckAsync(Once, options)));

        Assert.Equal(ChaosVerdict.Violated, Assert.IsType<ChaosException>(failure.InnerException).Report.Verdict);
        var content = Path.Combine(_directory, "content");
        await ZipFile.ExtractToDirectoryAsync(Assert.Single(Directory.GetFiles(_directory)), content);
        return content;

        // Slows down when there are enough, so that their number does not depend on how long the run takes to end.
        async Task<string?> ReadAsync(ChaosClient client, string key, CancellationToken token)
        {
            var number = Interlocked.Increment(ref readCount);
            await Task.Delay(number > operationCount ? 5 : 0, token);
            return number == operationCount / 2 ? Markup : await store.ReadAsync(client, key, token);
        }
    }
}
