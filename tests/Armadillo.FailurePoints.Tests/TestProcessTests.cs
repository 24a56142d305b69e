using Armadillo.Testing.FailurePoints;

namespace Armadillo.FailurePoints.Tests;

/// <summary>Failure points of code in the test process.</summary>
public sealed class TestProcessTests(FailurePointSet points)
{
    [Fact]
    public async Task Only_the_code_of_this_test_sees_its_points()
    {
        await using var point = await points.SetAsync("shared", Fail.Throw());
        Task<string?> ofOtherTest;
        using (ExecutionContext.SuppressFlow())
        {
            ofOtherTest = Task.Run(() => FailPoint.Hit("shared"));
        }

        Assert.Null(await ofOtherTest);
        Assert.Equal("The failure point 'shared' was hit.", Assert.Throws<FailPointException>(() => FailPoint.Hit("shared")).Message);
        await Assert.ThrowsAsync<FailPointException>(() => Task.Run(async () => await FailPoint.HitAsync("shared")));
        Assert.Equal(2, await point.CountHitsAsync());
    }

    [Fact]
    public async Task The_caller_can_cancel_a_pause()
    {
        await using var point = await points.SetAsync("wait", Fail.Pause);
        using var cancellation = new CancellationTokenSource();
        var caller = FailPoint.HitAsync("wait", cancellation.Token).AsTask();
        await point.WaitForHitAsync();

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => caller);
        Assert.Throws<InvalidOperationException>(point.ReleaseOne);
    }

    [Fact]
    public async Task A_crash_is_refused_with_the_reason()
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => points.SetAsync("fatal", Fail.Crash));

        Assert.StartsWith("A crash in the test process would end all tests", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_package_references_nothing_but_the_framework() => Assert.All(
        typeof(FailPoint).Assembly.GetReferencedAssemblies(), name => Assert.StartsWith("System.", name.Name, StringComparison.Ordinal));
}
