namespace Armadillo.Testing;

/// <summary>
/// Routes the connections to the servers of a fixture through links that read the traffic, so that sweeps find their points and orders
/// there. It includes <see cref="AllowLinkFaultsAttribute"/>.
/// </summary>
/// <example>
/// <code>
/// [ObserveConnections]
/// public sealed class Shop() : PostgresFixture(Migration.FromFile("schema.sql"));
/// </code>
/// </example>
[AttributeUsage(AttributeTargets.Class)]
public sealed class ObserveConnectionsAttribute : Attribute;
