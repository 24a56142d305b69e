using System.Globalization;
using System.IO.Compression;
using Armadillo.Testing.Bundles;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;
using Microsoft.Extensions.DependencyInjection;
using PuppeteerSharp;
using PuppeteerSharp.Media;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Bundles;

/// <summary>Tests the pages in a browser. Screenshots are in the directory <c>pictures</c> next to the test assembly.</summary>
[System.Runtime.Versioning.SupportedOSPlatform("linux")]
public sealed class PageTests(Browser browser) : IClassFixture<Browser>, IAsyncLifetime
{
    private readonly TestServiceContainer _container = new();
    private Topology _topology = null!;

    public async Task InitializeAsync() => _topology = await _container.Starter.StartAsync(Topology(
        Shell("chatty", "n=0; while [ $n -lt 300 ]; do n=$((n+1)); echo \"line $n of a server that says what it does, at some length, as servers do\"; done; echo ready; exec sleep 1000")
            with
        { Readiness = Condition.LogLine("^ready$") },
        Shell("quiet", "exec sleep 1000") with { DependsOn = [Dependency.OnInstance("chatty")], Access = _ => [new("user", "tester"), new("password", "open sesame"), new("url", "http://tester:sesame@localhost/")] }));

    public async Task DisposeAsync()
    {
        await _topology.DisposeAsync();
        await _container.DisposeAsync();
        Assert.Empty(browser.ScriptErrors);
    }

    public static TheoryData<int, string> Screens => new() { { 1280, "light" }, { 1920, "dark" } };

    [Theory]
    [Needs("chromium")]
    [MemberData(nameof(Screens))]
    public async Task A_bundle_is_readable_without_a_network(int width, string colorScheme)
    {
        await _topology["quiet"].SuspendAsync();
        await _topology["quiet"].ResumeAsync();
        await using var page = await browser.OpenAsync(width, colorScheme);
        await page.SetOfflineModeAsync(true);

        await page.GoToAsync(WriteBundle());

        Assert.Equal("Orders.are_stored", await page.GetTitleAsync());
        Assert.Contains("expected 3, seen 2", await GetTextAsync(page, "#failure"), StringComparison.Ordinal);
        Assert.Contains("line 300 of a server", await GetTextAsync(page, "#lines"), StringComparison.Ordinal);
        await AssertReadableAsync(page, string.Create(CultureInfo.InvariantCulture, $"bundle-{width}-{colorScheme}.png"));
    }

    [Fact]
    [Needs("chromium")]
    public async Task Changed_rows_are_a_table_whose_values_stay_text()
    {
        const string Markup = "</script><img src=x onerror=fail()>";
        BundleRow[] rows = [new("changed", [new("1"), new(Markup) { Before = "tea" }]), new("added", [new("2"), null])];
        await using var page = await browser.OpenAsync(1280, "light");

        await page.GoToAsync(WriteBundle(new BundleSection("Changed rows of db", "") { Tables = [new(Markup, ["id", Markup], rows)] }));

        Assert.Equal($"changed1tea → {Markup}", await GetTextAsync(page, "#changes tr:nth-child(2)"));
        Assert.Equal("added2", await GetTextAsync(page, "#changes tr:nth-child(3)"));
        Assert.Equal(0, await CountAsync(page, "img"));
    }

    [Fact]
    [Needs("chromium")]
    public async Task A_selected_time_range_filters_logs_and_events()
    {
        await _topology["quiet"].KillAsync();
        await using var page = await browser.OpenAsync(1280, "light");
        await page.GoToAsync(WriteBundle());
        var all = await CountAsync(page, "#events div");

        // Drags from before the first event to halfway between it and the last one.
        var middle = await page.EvaluateExpressionAsync<decimal>("data.events.at(-1).at / 2 / data.collectedAt");
        var scale = await (await page.QuerySelectorAsync("#scale")).BoundingBoxAsync();
        await page.Mouse.MoveAsync(scale.X - 5, scale.Y - 20);
        await page.Mouse.DownAsync();
        await page.Mouse.MoveAsync(scale.X + (scale.Width * middle), scale.Y - 20);
        await page.Mouse.UpAsync();

        Assert.InRange(await CountAsync(page, "#events div"), 1, all - 1);
        await page.ClickAsync("#whole");
        Assert.Equal(all, await CountAsync(page, "#events div"));
    }

    [Fact]
    [Needs("chromium")]
    public async Task Buttons_of_the_live_page_control_the_processes()
    {
        await using var live = TopologyPage.Serve(_topology);
        await using var page = await browser.OpenAsync(1920, "light");
        await page.GoToAsync(live.Address.AbsoluteUri);
        var pid = _topology["quiet"].ProcessId!.Value;

        await ClickAsync(page, "suspend", "Suspended");
        Assert.True(ProcStat.TryRead(pid, out var suspended));
        Assert.Equal('T', suspended.State);
        await ClickAsync(page, "resume", "Running");
        await ClickAsync(page, "kill", "Stopped");
        Assert.False(ProcStat.TryRead(pid, out _));
        await ClickAsync(page, "start", "Running");
        Assert.NotEqual(pid, _topology["quiet"].ProcessId);
        await AssertReadableAsync(page, "live-1920-light.png");
    }

    [Fact]
    [Needs("chromium")]
    public async Task The_live_page_shows_how_to_connect_and_secrets_on_request()
    {
        const string Connect = "document.querySelector('#servers details[open]')";
        await using var live = TopologyPage.Serve(_topology);
        using var http = new HttpClient();
        Assert.DoesNotContain("sesame", await http.GetStringAsync(new Uri(live.Address, $"/data{live.Address.Query}")), StringComparison.Ordinal);
        await using var page = await browser.OpenAsync(1920, "light");
        await page.GoToAsync(live.Address.AbsoluteUri);

        await page.WaitForExpressionAsync("[...document.querySelectorAll('#servers summary')].some(s => s.textContent === 'connect')");
        await page.EvaluateExpressionAsync("[...document.querySelectorAll('#servers summary')].find(s => s.textContent === 'connect').click()");
        await page.WaitForExpressionAsync($"{Connect}?.textContent.includes('password  *** show') && {Connect}.textContent.includes('http://tester:***@localhost/')");
        await page.EvaluateExpressionAsync($"{Connect}.querySelector('button').click()");
        await page.WaitForExpressionAsync($"{Connect}?.textContent.includes('password  open sesame')");

        // It stays open when the page is drawn again.
        await page.EvaluateExpressionAsync("refresh()");
        Assert.True(await page.EvaluateExpressionAsync<bool>($"{Connect}?.textContent.includes('password  open sesame')"));
        await AssertReadableAsync(page, "connect-1920-light.png");
    }

    [Fact]
    public async Task The_live_page_cannot_stop_a_topology_that_belongs_to_tests()
    {
        await using var page = TopologyPage.Serve(_topology, belongsToTests: true);
        using var http = new HttpClient();

        var answer = await http.PostAsync(new Uri(page.Address, $"/stop{page.Address.Query}"), content: null);

        Assert.Contains("belongs to tests that run in process", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    /// <returns>The URL of its page.</returns>
    private string WriteBundle(params BundleSection[] sections)
    {
        var bundle = Path.Combine(_topology.Workspace.Directory, "bundle");
        var failure = new InvalidOperationException("expected 3, seen 2");
        FailureBundle.Write(bundle + ".zip", _topology, "Orders.are_stored", failure, [new("Agency", new string('x', 5000)), .. sections]);
        ZipFile.ExtractToDirectory(bundle + ".zip", bundle);
        return new Uri(Path.Combine(bundle, "index.html")).AbsoluteUri;
    }

    /// <summary>Clicks a button of the server named quiet and waits until the page shows its new state.</summary>
    private static async Task ClickAsync(IPage page, string button, string state)
    {
        const string Row = "[...document.querySelectorAll('#servers tr')].find(row => row.cells[0].textContent === 'quiet')";
        await page.WaitForExpressionAsync($"{Row} && [...{Row}.querySelectorAll('button')].some(b => b.textContent === '{button}' && !b.disabled)");
        await page.EvaluateExpressionAsync($"[...{Row}.querySelectorAll('button')].find(b => b.textContent === '{button}').click()");
        await page.WaitForExpressionAsync($"{Row}.cells[1].textContent.startsWith('{state}')");
    }

    private static Task<string> GetTextAsync(IPage page, string selector) => page.EvaluateExpressionAsync<string>($"document.querySelector('{selector}').textContent");

    private static Task<int> CountAsync(IPage page, string selector) => page.EvaluateExpressionAsync<int>($"document.querySelectorAll('{selector}').length");

    /// <summary>Checks that nothing overflows horizontally and that text has enough contrast (WCAG: 4.5).</summary>
    private static async Task AssertReadableAsync(IPage page, string picture)
    {
        var directory = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "pictures"));
        await page.ScreenshotAsync(Path.Combine(directory.FullName, picture), new ScreenshotOptions { FullPage = true });
        Assert.Equal(0, await page.EvaluateExpressionAsync<int>("document.documentElement.scrollWidth - document.documentElement.clientWidth"));
        var contrast = await page.EvaluateFunctionAsync<double>(
            """
            () => {
              const light = colour => { const [r, g, b] = colour.match(/[\d.]+/g).map(Number).map(c => c / 255).map(c => c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4); return 0.2126 * r + 0.7152 * g + 0.0722 * b; };
              const back = element => { const own = getComputedStyle(element).backgroundColor; return /, 0\)$/.test(own) ? back(element.parentElement) : own; };
              const texts = [...document.querySelectorAll('h1, h2, .soft, pre, #lines div, #lines i, #events div, td, th, button, #scale span')].filter(e => e.textContent && e.offsetParent);
              return Math.min(...texts.map(e => { const [a, b] = [light(getComputedStyle(e).color), light(back(e))]; return (Math.max(a, b) + 0.05) / (Math.min(a, b) + 0.05); }));
            }
            """);
        Assert.InRange(contrast, 4.5, 21);
    }
}
