using Npgsql;

namespace Armadillo.Testing.Postgres.Databases;

/// <summary>What a database needs to know about the replicas of its server.</summary>
/// <param name="Instances">The replicas.</param>
/// <param name="CreateDataSource">Creates a data source as the spec configures it.</param>
/// <param name="WaitAsync">Waits until they have caught up.</param>
internal sealed record DatabaseReplicas(
    IReadOnlyList<Instance> Instances,
    Func<string, NpgsqlDataSource> CreateDataSource,
    Func<TimeSpan?, CancellationToken, Task> WaitAsync)
{
    public static DatabaseReplicas None { get; } = new([], NpgsqlDataSource.Create, static (_, _) => Task.CompletedTask);
}
