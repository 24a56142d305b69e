using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Fails a test whose set-up has written nothing, although it wrote for the first test of the class, as it does behind a static flag. The
/// reset has removed that data.
/// </summary>
/// <remarks>
/// It asks a server only after a set-up has sent it traced requests, and in a correct class only for the first test.
/// <para>
/// A flag in the constructor or the per-test set-up seeds for the first test only. If that seed has changed rows, a later test of the class
/// fails when its set-up writes nothing and its method has the same attributes. If a set-up skips its seed for some tests on purpose, give
/// those a method of their own, with a category. This check needs PostgreSQL and Npgsql, and MSTest has no hook for it.
/// </para>
/// </remarks>
internal sealed class SkippedTestSetUps
{
    /// <summary>A set-up may have suspended the server, or may hold a lock.</summary>
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(2);

    /// <summary>The first test of each class; null when its set-up has written nothing.</summary>
    private readonly ConcurrentDictionary<object, Writer?> _firstTests = [];

    /// <summary>Blocks until it has checked a test whose set-up has run, and whose method has not.</summary>
    /// <exception cref="InvalidOperationException">The test lacks the data of its set-up; the message has the line to write.</exception>
    public void ThrowIfSkipped(TestScope test)
    {
        // NUnit can run one class several times, with other arguments.
        var testClass = (object?)test.Leases.SetUp ?? test.TestClass;
        if (_firstTests.TryAdd(testClass, null))
        {
            _firstTests[testClass] = FindWriter(test);
        }
        else if (_firstTests[testClass] is { } first && HasSkipped(test, first))
        {
            throw new InvalidOperationException(SetUpAdvice.SkippedForTest(first.Test, test.Identity.DisplayName));
        }
    }

    private static Writer? FindWriter(TestScope test) => test.RequestsByServer
        .Where(sent => Confirms(test, sent.Key, HasWrittenRowsAsync))
        .Select(sent => new Writer(test.Identity.DisplayName, DescribeAttributes(test), sent.Key, sent.Value)).FirstOrDefault();

    /// <summary>An application may have caused the first change, so the set-up must also have sent fewer requests.</summary>
    private static bool HasSkipped(TestScope test, Writer first) =>
        test.RequestsByServer.GetValueOrDefault(first.Server) < first.RequestCount
        && DescribeAttributes(test) == first.Attributes
        && Confirms(test, first.Server, IsUnchangedAsync);

    /// <summary>New tables do not count, because a reset may keep them.</summary>
    private static async Task<bool> HasWrittenRowsAsync(ServerBaseline server, CancellationToken cancellationToken) =>
        await server.HasChangedAsync(cancellationToken).ConfigureAwait(false) is true
        && await server.FindWrittenTablesAsync(cancellationToken).ConfigureAwait(false) is { Count: > 0 };

    private static async Task<bool> IsUnchangedAsync(ServerBaseline server, CancellationToken cancellationToken) =>
        await server.HasChangedAsync(cancellationToken).ConfigureAwait(false) is false;

    /// <summary>Asks a server that is reset after the test. Returns false for any other, and when the server does not respond.</summary>
    private static bool Confirms(TestScope test, Instance server, Func<ServerBaseline, CancellationToken, Task<bool>> askAsync)
    {
        var lease = test.Leases.All.FirstOrDefault(lease => !lease.SharesData && lease.Topology.Instances.Contains(server));
        if (lease?.Baseline?.Captured.FirstOrDefault(captured => captured.Instance == server) is not { } baseline)
        {
            return false;
        }

        var response = Callback.RunAsync("The check", AskAsync, lease.Topology.Parts.Deadlines.After(_timeout), CancellationToken.None);
        ((Task)response).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
        return response.IsCompletedSuccessfully && response.Result;

        Task<bool> AskAsync(CancellationToken cancellationToken)
        {
            ApplicationThreads.Leave();
            LibraryWork.EnterPolling();
            return askAsync(baseline, cancellationToken);
        }
    }

    /// <summary>A set-up can do something else for a test with another category, and an attribute can be a set-up itself.</summary>
    private static string DescribeAttributes(TestScope test) => string.Join(
        '\n',
        from method in test.TestClass.GetMethods()
        where method.Name == test.Identity.MethodName
        from attribute in method.GetCustomAttributesData()
        where attribute.AttributeType.Assembly != typeof(object).Assembly
        select $"{attribute.AttributeType} {string.Join(' ', ListArguments(attribute))}");

    /// <summary>Leaves out the place in the source, which the compiler passes to the test attributes of some frameworks.</summary>
    private static IEnumerable<object> ListArguments(CustomAttributeData attribute) => attribute.ConstructorArguments
        .Zip(attribute.Constructor.GetParameters())
        .Where(pair => !pair.Second.IsDefined(typeof(CallerLineNumberAttribute)) && !pair.Second.IsDefined(typeof(CallerFilePathAttribute)))
        .Select(pair => (object)pair.First).Concat(attribute.NamedArguments.Cast<object>());

    /// <summary>A test whose set-up has written to a server.</summary>
    private sealed record Writer(string Test, string Attributes, Instance Server, int RequestCount);
}
