namespace Armadillo.Testing;

/// <summary>
/// Routes the connections to the servers of a fixture through links that read the traffic, so that failure points can select requests,
/// and sweeps find their points and orders there. It includes <see cref="AllowLinkFaultsAttribute"/>.
/// </summary>
/// <remarks>
/// <para>
/// Put it on a fixture, a test class or the assembly. On a test class, it applies to all fixtures of the types that the class declares,
/// or to all fixtures if the class declares none. A <c>WebFixture</c> and ArangoDB's fixtures are observed without it.
/// </para>
/// <para>
/// A race sweep orders a connection that it cannot read by turns. A replay names a turn by its number, as in <c>A's request #2/3</c>. Any
/// two turns to a server may conflict, and a turn with the size of a background job's poll is not held.
/// </para>
/// <para>If the connections are observed, the library avoids TLS where nobody has asked for it:</para>
/// <list type="table">
/// <listheader><term>Server</term> <description>Default</description></listheader>
/// <item>
/// <term>PostgreSQL or MariaDB, started by the kit</term> <description>The server offers no TLS, unless its <c>Settings</c> or
/// <c>Arguments</c> configure it.</description>
/// </item>
/// <item>
/// <term>MySQL, started by the kit</term> <description>The link decrypts TLS, unless the server's <c>Settings</c> or
/// <c>Arguments</c> configure it.</description>
/// </item>
/// <item>
/// <term>a local Testcontainers module or callback server with <c>PostgresProtocol</c> or <c>MariaDbProtocol</c></term> <description>Its
/// <c>connectionString</c> turns TLS off, unless it has a setting about TLS.</description>
/// </item>
/// <item>
/// <term>an existing server</term> <description>Its address decides. For PostgreSQL, add <c>?sslmode=disable</c>.</description>
/// </item>
/// </list>
/// </remarks>
/// <example>
/// <code>
/// [ObserveConnections]
/// public sealed class Shop() : PostgresFixture(SqlMigration.FromFile("schema.sql"));
/// </code>
/// </example>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Assembly)]
public sealed class ObserveConnectionsAttribute : Attribute;
