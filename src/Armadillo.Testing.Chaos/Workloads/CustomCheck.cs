using Armadillo.Testing.Chaos.Histories;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>Calls a checker of the test, which may throw or hang. Either gives no verdict.</summary>
internal static class CustomCheck
{
    public static CheckResult Run<TInput, TOutput>(
        Func<History<TInput, TOutput>, CheckResult> check, History<TInput, TOutput> history, CheckLimits limits, CancellationToken token)
    {
        var call = Task.Factory.StartNew(CheckCopy, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        using var limit = Deadline.After(limits.Timeout, TimeProvider.System).CreateTokenSource(token);
        try
        {
            call.Wait(limit.Token);
            return call.Result;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return CheckResult.Unknown(
                $"The test's checker did not return within {ValueText.Seconds(limits.Timeout)}. Raise the {nameof(CheckLimits)}.");
        }

        // The checker gets a copy, so that it cannot change what is reported and saved.
        CheckResult CheckCopy()
        {
            var copy = new History<TInput, TOutput>();
            foreach (var operation in history)
            {
                copy.Add(operation);
            }

            try
            {
                return check(copy) ?? CheckResult.Unknown("The test's checker returned null.");
            }
            catch (Exception e)
            {
                return CheckResult.Unknown($"The test's checker threw {e.GetType().Name}: {e.Message}");
            }
        }
    }
}
