using System.Security.Cryptography;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MongoDb.Protocol;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Specs;

/// <summary>The key that the members of a replica set share, and the user who owns it.</summary>
internal sealed class Credentials(MongoDbSpec spec)
{
    /// <summary>Returns the password of the user, once the first member is prepared.</summary>
    public string GetPassword(string topologyDirectory) => spec.Password ?? File.ReadAllText(GetPath(topologyDirectory, "password"));

    /// <summary>Gives a member a copy of the key, because one in a container may see only its own directory.</summary>
    public async Task PrepareAsync(PlanContext plan, CancellationToken cancellationToken)
    {
        string[] shared = [GetPath(plan.Directory, "key"), GetPath(plan.Directory, "password")];
        foreach (var path in shared.Where(path => !File.Exists(path)))
        {
            await SecretFile.WriteAsync(path, RandomNumberGenerator.GetHexString(32, lowercase: true), cancellationToken)
                .ConfigureAwait(false);
        }

        var key = await File.ReadAllTextAsync(GetPath(plan.Directory, "key"), cancellationToken).ConfigureAwait(false);
        await SecretFile.WriteAsync(MemberLogin.GetKeyPath(plan.Self.Directories), key, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns when all members know the user.</summary>
    public async Task CreateUserAsync(IReadOnlyList<IInstanceInfo> members, CancellationToken cancellationToken)
    {
        var command = new BsonDocument
        {
            { "createUser", MongoUrl.Owner },
            { "pwd", GetPassword(Path.GetDirectoryName(members[0].Directories.Root)!) },
            { "roles", new BsonArray { "root" } },
            { "writeConcern", new BsonDocument { { "w", members.Count }, { "j", true } } },
        };
        var primary = await ReplicaSet.FindPrimaryAsync(members, cancellationToken).ConfigureAwait(false);
        await MongoConnection.RunAsync(primary, command, cancellationToken).ConfigureAwait(false);
    }

    private string GetPath(string topologyDirectory, string kind) => Path.Combine(topologyDirectory, $"{spec.Name}.mongodb-{kind}");
}
