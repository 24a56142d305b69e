namespace Armadillo.Testing;

/// <summary>
/// Puts the data directory of each server of a fixture on a separate disk, which <see cref="IFaults.FillDiskAsync"/> can fill.
/// See <see cref="LifecycleOptions.AllowDiskFaults"/>.
/// </summary>
/// <remarks>
/// The servers of the topology run in one mount namespace, which only the servers and file descriptors of the test host keep alive.
/// </remarks>
/// <example>
/// <code>
/// [AllowDiskFaults]
/// public sealed class Shop() : PostgresFixture(SqlMigration.FromFile("schema.sql"));
/// </code>
/// </example>
[AttributeUsage(AttributeTargets.Class)]
public sealed class AllowDiskFaultsAttribute : Attribute;
