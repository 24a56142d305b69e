namespace Armadillo.Testing.Redis.Protocol;

/// <summary>Tells the servers of this kit from the other instances of a topology.</summary>
internal static class RedisInstances
{
    public const string Scheme = "redis";

    public static bool IsRedis(this Instance instance) => instance.Plan.Spec.Scheme == Scheme;
}
