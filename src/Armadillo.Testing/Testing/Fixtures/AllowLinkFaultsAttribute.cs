namespace Armadillo.Testing;

/// <summary>
/// Routes the connections to the servers of a fixture through links, so that <see cref="IFaults"/> can disturb them: those of the tests
/// and those between servers. See <see cref="TopologySpec.AllowLinkFaults"/>.
/// </summary>
/// <example>
/// <code>
/// [AllowLinkFaults]
/// public sealed class Shop() : PostgresFixture(Migration.FromFile("schema.sql"));
/// </code>
/// </example>
[AttributeUsage(AttributeTargets.Class)]
public sealed class AllowLinkFaultsAttribute : Attribute;
