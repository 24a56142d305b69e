using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Protocol;

/// <summary>Lets a member build indexes with less than 500 MB of free disk space, as on a full CI runner.</summary>
internal static class IndexBuilds
{
    public const string Setting = "indexBuildMinAvailableDiskSpaceMB";

    /// <summary>Sets the parameter after each launch. On the command line, it would keep a version without it from starting.</summary>
    public static Condition Allowed { get; } = Condition.When("it builds indexes on a full disk", static async (context, token) =>
    {
        try
        {
            using var member = await MongoConnection.OpenAsync(context.Target, token).ConfigureAwait(false);

            // The server refuses a question that names no parameter that it knows.
            var question = new BsonDocument { { "getParameter", 1 }, { "quiet", 1 }, { Setting, 1 } };
            var known = await member.RunAsync(MongoConnection.Admin, question, token).ConfigureAwait(false);
            if (known.Contains(Setting))
            {
                await member.RunAsync(MongoConnection.Admin, new BsonDocument("setParameter", 1).Add(Setting, 0), token)
                    .ConfigureAwait(false);
            }

            return (true, "");
        }
        catch (Exception e) when (e is InvalidOperationException or IOException)
        {
            return (false, e.Message);
        }
    });
}
