using System.Security.Cryptography;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Redis.Specs;

/// <summary>
/// The password of servers whose spec has none. Those of a topology share it, so that a test can make any of them follow another, and a
/// client needs only one.
/// </summary>
internal static class RandomPassword
{
    public static Task CreateAsync(PlanContext plan, CancellationToken cancellationToken) => File.Exists(GetPath(plan))
        ? Task.CompletedTask
        : SecretFile.WriteAsync(GetPath(plan), RandomNumberGenerator.GetHexString(32, lowercase: true), cancellationToken);

    /// <returns>Null when no server has needed it.</returns>
    public static string? Find(PlanContext plan) => File.Exists(GetPath(plan)) ? File.ReadAllText(GetPath(plan)) : null;

    private static string GetPath(PlanContext plan) => Path.Combine(plan.Directory, "redis.password");
}
