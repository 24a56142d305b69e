namespace Armadillo.Testing;

/// <summary>
/// Routes the connections to the servers of a fixture through links, so that <see cref="IFaults"/> can disturb them: those of the tests
/// and those between servers. A test class that asks for <see cref="IFaults"/> in its constructor needs no attribute.
/// </summary>
/// <remarks>
/// <list type="bullet">
/// <item><description>An instance that is not running refuses the connections of tests, and resets those of other
/// instances.</description></item>
/// <item><description>A client that learns addresses from a cluster connects to peer ports. On Linux, its connections still count as test
/// connections.</description></item>
/// <item><description>In an ArangoDB cluster, health and agency show the peer ports.</description></item>
/// </list>
/// <para>A link adds more latency with hundreds of open connections.</para>
/// </remarks>
/// <example>
/// <code>
/// [AllowLinkFaults]
/// public sealed class Shop() : PostgresFixture(SqlMigration.FromFile("schema.sql"));
/// </code>
/// </example>
[AttributeUsage(AttributeTargets.Class)]
public sealed class AllowLinkFaultsAttribute : Attribute;
