using Armadillo.Testing.Native;
using Microsoft.VisualStudio.TestPlatform.ObjectModel;
using Microsoft.VisualStudio.TestPlatform.ObjectModel.Adapter;
using Microsoft.VisualStudio.TestPlatform.ObjectModel.Logging;

namespace Armadillo.Testing.TestAdapter;

/// <summary>
/// A VSTest adapter without tests, which shows the library's console lines. Only an adapter can send a warning to the runner, and
/// xUnit's has no way to pass one on without a setting.
/// </summary>
[FileExtension(".dll")]
[FileExtension(".exe")]
[DefaultExecutorUri(ExecutorUri)]
[ExtensionUri(ExecutorUri)]
internal sealed class ConsoleAdapter : ITestDiscoverer, ITestExecutor2
{
    private const string ExecutorUri = "executor://armadillo.testing/console";

    // On Linux, the library writes to the runner's own output.
    private static readonly Lazy<LineRelay?> _sharedRelay = new(static () => HostPlatform.IsLinux ? null : LineRelay.TryStart());

    // VSTest creates all adapters before it runs the first one, and runs them in the order of the directory's entries.
    private readonly LineRelay? _relay = _sharedRelay.Value;

    public void RunTests(IEnumerable<string>? sources, IRunContext? runContext, IFrameworkHandle? frameworkHandle)
    {
        if (_relay is not null && frameworkHandle is not null && RunSettings.HideTestHostOutput(runContext?.RunSettings?.SettingsXml))
        {
            _relay.RepeatTo(line => frameworkHandle.SendMessage(TestMessageLevel.Warning, line));
        }
    }

    public void RunTests(IEnumerable<TestCase>? tests, IRunContext? runContext, IFrameworkHandle? frameworkHandle)
    {
    }

    public void DiscoverTests(
        IEnumerable<string> sources, IDiscoveryContext discoveryContext, IMessageLogger logger, ITestCaseDiscoverySink discoverySink)
    {
    }

    public void Cancel()
    {
    }

    public bool ShouldAttachToTestHost(IEnumerable<string>? sources, IRunContext runContext) => false;

    public bool ShouldAttachToTestHost(IEnumerable<TestCase>? tests, IRunContext runContext) => false;
}
