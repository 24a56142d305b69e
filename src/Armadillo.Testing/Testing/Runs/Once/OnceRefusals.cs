using Armadillo.Testing.Baselines;

namespace Armadillo.Testing.Runs;

/// <summary>Says why <c>OnceAsync</c> cannot give a caller exactly the data of its work.</summary>
internal static class OnceRefusals
{
    private const string ForAllTests = "write the data for all tests in the fixture's Migrations or OnStartedAsync";

    public static InvalidOperationException CallsItself(OnceCall call) => new($"The work of OnceAsync(\"{call.Name}\") calls itself.");

    public static InvalidOperationException OtherResultType(OnceCall call, OnceWork work) => new(
        $"OnceAsync(\"{call.Name}\") returns {call.ResultType} here, but {work.FirstCall.ResultType} for {work.Caller}. "
        + "Give different work different names.");

    public static InvalidOperationException WrittenBefore(OnceCall call, string caller, ServerChange change)
    {
        var server = change.Server.Instance.Name;
        if (!change.IsProven)
        {
            return Create(call, $"{caller} has used {server} before the call, and nothing shows whether it wrote. Call OnceAsync first.");
        }

        return Create(call, $"{caller} has changed {server} before the call. Call OnceAsync first, or move those writes into its work. "
            + "If a background service has written, add its tables to ExcludeFromReset.");
    }

    public static InvalidOperationException OtherStartingData(OnceCall call, string caller, OnceWork work) => Create(
        call,
        $"it has run for {work.Caller} on other data than {caller} starts with, such as that of another collection or of a "
        + $"CaptureBaselineAsync. Call it before that data is written, give the two calls different names, or {ForAllTests}.");

    public static InvalidOperationException LacksWork(OnceCall call, string caller, OnceWork work, string lacking) => Create(
        call,
        $"it has run for {work.Caller} without \"{lacking}\", which {caller} has called, and saved states cannot be merged. "
        + DescribeCombination(call, lacking));

    public static InvalidOperationException IncludesWork(OnceCall call, string caller, OnceWork work, string included) => Create(
        call,
        $"it has run for {work.Caller} on the data of \"{included}\", which {caller} does not call. "
        + DescribeCombination(call, included));

    public static InvalidOperationException WroteElsewhere(OnceCall call, string fixture) => Create(
        call,
        $"its work has also changed the servers of {fixture}, which later callers would lack. Call OnceAsync of each fixture, one after "
        + "the other, or put the servers into one SystemFixture.");

    public static InvalidOperationException NotAlone(OnceCall call, string caller) => Create(
        call,
        $"other tests have used the servers during the set-up of {caller}, and this test runner cannot hold them back. Run the classes "
        + "one at a time, or call it in the set-up of each test. With MSTest and TUnit, declare the fixture with AssemblyWideFixture.");

    public static InvalidOperationException IsolatedTest(OnceCall call) => Create(
        call, "the test has an isolated resource, which does not get that data. Write it in the spec's Migrations.");

    public static InvalidOperationException NoSetUp(OnceCall call) => Create(
        call,
        $"the servers are in use, and the caller is no set-up that an adapter knows. Call it before the first test, or {ForAllTests}.");

    private static string DescribeCombination(OnceCall call, string other) =>
        $"Call \"{other}\" at the beginning of the work of \"{call.Name}\", or give the combination of both a name of its own.";

    private static InvalidOperationException Create(OnceCall call, string reason) =>
        new($"OnceAsync(\"{call.Name}\") cannot keep its data apart, because {reason}");
}
