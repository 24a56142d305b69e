using Armadillo.Testing.Kits;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Protocol;

/// <summary>Forms a replica set, and asks its members for their roles.</summary>
internal static class ReplicaSet
{
    public const string Name = "rs";

    private const string Primary = "primary";
    private const string Secondary = "secondary";
    private const string Unconfigured = "not configured";

    public static Condition IsPrimary { get; } = Condition.When("it is the primary", static async (context, token) =>
        await ReadRoleAsync(context.Target, token).ConfigureAwait(false) is var role && role == Primary ? (true, role) : (false, role));

    /// <summary>The readiness of a set with one member, which also holds after each restart.</summary>
    public static Condition FormedAlone { get; } =
        Condition.When("it has elected itself", static (context, token) => FormAsync([context.Target], token));

    /// <summary>The readiness of a set with several members.</summary>
    public static Condition Formed { get; } =
        Condition.When("the replica set has a primary", static (context, token) => FormAsync(context.Instances, token));

    /// <summary>Holds when one member is the primary and all others follow it.</summary>
    public static Condition IsComplete(IReadOnlyList<IInstanceInfo> members) => Condition.When(
        "one member is the primary and the others are secondaries",
        async (_, token) => Judge(members, await ReadRolesAsync(members, token).ConfigureAwait(false)));

    /// <summary>Returns the primary of a set that has just been formed.</summary>
    public static async Task<IInstanceInfo> FindPrimaryAsync(IReadOnlyList<IInstanceInfo> members, CancellationToken cancellationToken)
    {
        var roles = await ReadRolesAsync(members, cancellationToken).ConfigureAwait(false);
        return Array.IndexOf(roles, Primary) is >= 0 and var index
            ? members[index]
            : throw new InvalidOperationException($"The replica set has no primary ({Judge(members, roles).Detail}).");
    }

    /// <summary>A write without an effect waits with its write concern for all earlier ones.</summary>
    public static Task WaitForReplicationAsync(MongoConnection primary, int members, CancellationToken cancellationToken)
    {
        var command = BsonDocument.Parse("{ delete: 'nothing', deletes: [{ q: { $expr: false }, limit: 0 }] }")
            .Add("writeConcern", new BsonDocument { { "w", members }, { "j", true } });
        return primary.RunAsync(MongoConnection.Admin, command, cancellationToken);
    }

    private static async ValueTask<(bool IsMet, string Detail)> FormAsync(
        IReadOnlyList<IInstanceInfo> members, CancellationToken cancellationToken)
    {
        var roles = await ReadRolesAsync(members, cancellationToken).ConfigureAwait(false);
        if (Array.TrueForAll(roles, role => role == Unconfigured))
        {
            try
            {
                await MongoConnection.RunAsync(members[0], new("replSetInitiate", Configure(members)), cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (Exception e) when (e is InvalidOperationException or IOException)
            {
                // After a restart, a member looks unconfigured until it has read its configuration.
                return (false, e.Message);
            }
        }

        return Judge(members, roles);
    }

    /// <summary>Members advertise their links, so that faults take effect. Elections are five times as fast as by default.</summary>
    private static BsonDocument Configure(IReadOnlyList<IInstanceInfo> members)
    {
        var hosts = members.Select(member => (members.Count == 1 ? member.Endpoint : member.PeerEndpoint)!.Authority);
        return new()
        {
            { "_id", Name },
            { "members", new BsonArray(hosts.Select((host, id) => new BsonDocument { { "_id", id }, { "host", host } })) },
            { "settings", new BsonDocument { { "electionTimeoutMillis", 2000 }, { "heartbeatIntervalMillis", 500 } } },
        };
    }

    private static (bool IsMet, string Detail) Judge(IReadOnlyList<IInstanceInfo> members, string[] roles) => (
        roles.Count(role => role == Primary) == 1 && roles.Count(role => role == Secondary) == roles.Length - 1,
        string.Join(", ", members.Zip(roles, (member, role) => $"{member.Name}: {role}")));

    private static Task<string[]> ReadRolesAsync(IReadOnlyList<IInstanceInfo> members, CancellationToken cancellationToken) =>
        Task.WhenAll(members.Select(member => ReadRoleAsync(member, cancellationToken)));

    private static async Task<string> ReadRoleAsync(IInstanceInfo member, CancellationToken cancellationToken)
    {
        try
        {
            var hello = await MongoConnection.RunWithoutLoginAsync(member, new("hello", 1), cancellationToken).ConfigureAwait(false);
            return hello["isWritablePrimary"].ToBoolean() ? Primary
                : hello.GetValue("secondary", false).ToBoolean() ? Secondary
                : hello.Contains("setName") ? "recovering"
                : Unconfigured;
        }
        catch (Exception e) when (e is InvalidOperationException or IOException)
        {
            return e.Message;
        }
    }
}
