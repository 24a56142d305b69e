using System.Collections.Concurrent;
using PuppeteerSharp;
using PuppeteerSharp.Media;

namespace Armadillo.Testing.Tests.Bundles;

/// <summary>Runs the installed Chromium without a window. PageTests fail when a script has an error.</summary>
public sealed class Browser : IAsyncLifetime
{
    private IBrowser? _browser;

    /// <summary>Uncaught errors of scripts in all pages so far.</summary>
    internal ConcurrentQueue<string> ScriptErrors { get; } = [];

    /// <summary>Path of the installed Chromium; <see langword="null"/> when there is none.</summary>
    internal static string? Program { get; } = Prerequisites.Chromium;

    public async Task InitializeAsync()
    {
        if (Program is not null)
        {
            _browser = await Puppeteer.LaunchAsync(new LaunchOptions { ExecutablePath = Program, Args = ["--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage"] });
        }
    }

    public async Task DisposeAsync()
    {
        if (_browser is not null)
        {
            await _browser.DisposeAsync();
        }
    }

    public async Task<IPage> OpenAsync(int width, string colorScheme)
    {
        var page = await _browser!.NewPageAsync();
        page.PageError += (_, error) => ScriptErrors.Enqueue(error.Message);
        await page.SetViewportAsync(new ViewPortOptions { Width = width, Height = 900 });
        await page.EmulateMediaFeaturesAsync([new MediaFeatureValue { MediaFeature = MediaFeature.PrefersColorScheme, Value = colorScheme }]);
        return page;
    }
}
