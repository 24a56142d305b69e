using System.Diagnostics;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.Tests.Callbacks;

public sealed class HookBoundaryTests
{
    [Fact]
    public void An_error_of_a_listener_is_one_warning_without_its_message_and_the_traced_call_goes_on()
    {
        using var source = new ActivitySource(nameof(HookBoundaryTests));
        using var listener = new ActivityListener
        {
            ShouldListenTo = other => other == source,
            Sample = (ref options) => options.Name == "sampled" ? ActivitySamplingResult.AllData : Fail(),
            ActivityStarted = _ => Fail(),
            ActivityStopped = _ => Fail(),
        };
        HookBoundary.Listen("listen, as a test has planned", listener);

        source.StartActivity("other")?.Dispose();
        source.StartActivity("sampled")!.Dispose();

        var warning = Assert.Single(HookBoundary.Warnings, line => line.Contains("could not listen, as", StringComparison.Ordinal));
        Assert.Contains("FormatException in HookBoundaryTests.Fail", warning, StringComparison.Ordinal);
        Assert.DoesNotContain("sesame", warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refusals_cancellations_and_the_exceptions_of_the_library_reach_the_caller()
    {
        Exception[] deliberate =
        [
            HookBoundary.AsRefusal(new InvalidOperationException()),
            new OperationCanceledException(new CancellationToken(canceled: true)),
            new TestSkippedException("not today"),
        ];

        foreach (var error in deliberate)
        {
            Assert.Same(error, Record.Exception(() => HookBoundary.Run("refuse", () => throw error)));
            Assert.Same(error, await Record.ExceptionAsync(() => HookBoundary.RunAsync("refuse", () => Task.FromException(error))));
        }
    }

    private static ActivitySamplingResult Fail() => throw new FormatException("Password=sesame");
}
