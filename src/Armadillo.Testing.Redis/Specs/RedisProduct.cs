using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Redis.Specs;

/// <summary>Chooses between the installed Redis or Valkey and an image.</summary>
internal static class RedisProduct
{
    private static readonly ServerProduct _valkey = Create("Valkey", "valkey/valkey:8", "valkey-server", "valkey");

    private static readonly ServerProduct _redis = Create("Redis", "redis:7.4", "redis-server", "redis");

    /// <returns>Null when the spec runs as it is.</returns>
    public static TopologySpec? ChooseServer(RedisSpec spec)
    {
        if (spec.FallbackImage is { Length: > 0 } image)
        {
            return ChooseWithFallback(spec, image);
        }

        var choice = spec.Executable is null ? _redis.ChooseDefaultImage(InstalledProgram.TryFind("redis-server")) : null;
        return choice?.Explain((spec with { Image = choice.Image }).ToTopologySpec());
    }

    private static TopologySpec ChooseWithFallback(RedisSpec spec, string image)
    {
        var isValkey = image.Contains("valkey", StringComparison.Ordinal);
        var installed = InstalledProgram.TryFind(spec.Executable ?? (isValkey ? "valkey-server" : "redis-server"));
        var choice = (isValkey ? _valkey : _redis).Choose(image, installed);
        var chosen = spec with { FallbackImage = null, Image = choice.Image, Executable = choice.GetExecutable(spec.Executable) };
        return choice.Explain(chosen.ToTopologySpec());
    }

    private static ServerProduct Create(string name, string image, string aptPackage, string package) =>
        new(name, "Redis", image) { AptPackage = aptPackage, DnfPackage = package, HomebrewFormula = package, RunsOnWindows = false };
}
