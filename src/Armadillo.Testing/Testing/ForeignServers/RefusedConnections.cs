using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Armadillo.Testing.ForeignServers;

/// <summary>A socket that was kept from a foreign server.</summary>
/// <param name="Product">The name of the product.</param>
/// <param name="Address">The address of the server.</param>
/// <param name="Message">The cause and the remedy.</param>
internal sealed record RefusedConnection(string Product, HostAndPort Address, string Message);

/// <summary>Decides which tests fail for the refused connections. The error of the socket is not enough, as a driver may hide it.</summary>
/// <remarks>
/// A test fails for its own connections. Work without a running test fails only one test for each server, because a client that nobody has
/// disposed may keep connecting for the rest of the run.
/// </remarks>
internal sealed class RefusedConnections
{
    private const string UnknownCaller = "The caller was work that belongs to no running test, such as a thread of a driver.";

    private readonly Lock _lock = new();
    private readonly ConditionalWeakTable<object, HashSet<string>> _ofTests = [];
    private readonly Dictionary<HostAndPort, (RefusedConnection Refusal, long Timestamp)> _latestWithoutTest = [];
    private readonly HashSet<HostAndPort> _reported = [];

    /// <param name="refusal">The connection.</param>
    /// <param name="test">The running test whose code has connected; null for other work.</param>
    public void Add(RefusedConnection refusal, object? test)
    {
        lock (_lock)
        {
            if (test is null)
            {
                _latestWithoutTest[refusal.Address] = (refusal, Stopwatch.GetTimestamp());
                return;
            }

            _ofTests.GetOrCreateValue(test).Add(refusal.Message);
            _reported.Add(refusal.Address);
        }
    }

    /// <summary>Returns the messages with which a test fails, once.</summary>
    /// <param name="test">The test that ends.</param>
    /// <param name="fixture">One of its fixtures.</param>
    /// <param name="failedSince">When the test began, if it has failed anyway. Any refusal since then may be the cause.</param>
    public List<string> Take(object test, FixtureGuard fixture, long? failedSince)
    {
        lock (_lock)
        {
            List<string> messages = _ofTests.Remove(test, out var own) ? [.. own] : [];
            foreach (var (refusal, timestamp) in _latestWithoutTest.Values.Where(entry => fixture.Provides(entry.Refusal.Product)))
            {
                var concernsTest = _reported.Add(refusal.Address) || timestamp >= failedSince;
                if (concernsTest && !messages.Contains(refusal.Message))
                {
                    messages.Add($"{refusal.Message} {UnknownCaller}");
                }
            }

            return messages;
        }
    }
}
