using System.Globalization;

namespace Armadillo.Testing.Postgres.Replication;

/// <summary>The names of the replicas of a server.</summary>
internal static class ReplicaNames
{
    /// <summary>The default limit of WAL senders is 10, and copies and the clients of tests need some.</summary>
    public const int MaxCount = 5;

    /// <summary>Returns the names of their instances.</summary>
    public static IReadOnlyList<string> List(string primary, int count) =>
        [.. Enumerable.Range(1, count).Select(number => string.Create(CultureInfo.InvariantCulture, $"{primary}-replica-{number}"))];

    /// <summary>Returns the name of the replication slot that keeps the log for the replica with this index.</summary>
    public static string GetSlot(int index) => string.Create(CultureInfo.InvariantCulture, $"armadillo_replica_{index + 1}");
}
