using Armadillo.Testing.TestAdapter;

namespace Armadillo.Testing.Xunit.Tests;

/// <summary>A line that the runner shows by itself must not be repeated as a warning.</summary>
public sealed class RunSettingsTests
{
    private const string Console = """<Logger friendlyName="Console" />""";
    private const string MSBuild = """<Logger friendlyName="Microsoft.TestPlatform.MSBuildLogger" />""";
    private const string Verbose = """
        <Logger uri="logger://Microsoft/TestPlatform/ConsoleLogger/v1"><Configuration><verbosity>Normal</verbosity></Configuration></Logger>
        """;

    [Theory]
    [InlineData(Console, "", true)]
    [InlineData(Console, "<CaptureStandardOutput>False</CaptureStandardOutput>", false)]
    [InlineData(Verbose, "", false)]
    [InlineData(Verbose, "<ForwardStandardOutput>false</ForwardStandardOutput>", true)]
    [InlineData(MSBuild + Console, "", false)]
    [InlineData("""<Logger friendlyName="trx" />""", "", false)]
    public void Only_a_terse_console_hides_the_output_of_the_test_host(string loggers, string configuration, bool isHidden)
    {
        var xml = $"""
            <RunSettings>
              <RunConfiguration>{configuration}</RunConfiguration>
              <LoggerRunSettings><Loggers>{loggers}</Loggers></LoggerRunSettings>
            </RunSettings>
            """;

        Assert.Equal(isHidden, RunSettings.HideTestHostOutput(xml));
    }
}
