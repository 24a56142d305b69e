namespace Armadillo.Testing.ArangoDb;

/// <summary>The role of a server.</summary>
public enum ArangoRole
{
    /// <summary>A server that runs without a cluster.</summary>
    SingleServer,

    /// <summary>An instance of the agency.</summary>
    Agent,

    /// <summary>Database server, which holds the data.</summary>
    DbServer,

    /// <summary>Coordinator, to which clients connect.</summary>
    Coordinator,
}

internal static class ArangoRoles
{
    /// <summary>The word in the names of instances and directories.</summary>
    public static string ToRoleName(this ArangoRole role) => role switch
    {
        ArangoRole.SingleServer => "single",
        ArangoRole.Agent => "agent",
        ArangoRole.DbServer => "dbserver",
        _ => "coordinator",
    };

    /// <summary>The name in the response of GET /_admin/server/role (arangod 3.12).</summary>
    public static string ToArangodName(this ArangoRole role) => role switch
    {
        ArangoRole.SingleServer => "SINGLE",
        ArangoRole.Agent => "AGENT",
        ArangoRole.DbServer => "PRIMARY",
        _ => "COORDINATOR",
    };

    /// <summary>Returns the role with this name; null for instances that are not ArangoDB servers.</summary>
    public static ArangoRole? Parse(string roleName) => Enum.GetValues<ArangoRole>().Cast<ArangoRole?>().FirstOrDefault(role => role!.Value.ToRoleName() == roleName);
}
