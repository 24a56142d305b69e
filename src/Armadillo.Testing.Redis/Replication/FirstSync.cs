namespace Armadillo.Testing.Redis.Replication;

/// <summary>
/// Makes the start of a replica wait for its primary's data: the first start, and those of a reset. A test must be able to restart it
/// while the primary is out of reach, so a file notes that it has the data.
/// </summary>
internal static class FirstSync
{
    public static Condition Done { get; } = Condition.When("it has the data of its primary", static async (context, token) =>
    {
        var replica = (Instance)context.Target;
        if (File.Exists(GetFile(replica)))
        {
            return (true, "it had them before this start");
        }

        var state = await ReplicationState.ReadAsync(replica, token).ConfigureAwait(false);
        if (state is { IsReplica: true, IsConnected: false })
        {
            return (false, state.Obstacle);
        }

        await File.WriteAllTextAsync(GetFile(replica), "", token).ConfigureAwait(false);
        return (true, "it has");
    });

    /// <summary>Makes the next start wait again.</summary>
    public static void Repeat(Instance replica) => File.Delete(GetFile(replica));

    private static string GetFile(Instance replica) => Path.Combine(replica.Directories.Root, "synchronized");
}
