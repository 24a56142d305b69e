using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Redis.Specs;

/// <summary>Chooses between the installed Redis or Valkey and the fallback image.</summary>
internal static class RedisProduct
{
    private static readonly ServerProduct _valkey = Create("Valkey", "valkey/valkey:8", "valkey-server", "valkey");

    public static ServerProduct Redis { get; } = Create("Redis", "redis:7", "redis-server", "redis");

    public static TopologySpec ChooseServer(RedisSpec spec, string image)
    {
        var isValkey = image.Contains("valkey", StringComparison.Ordinal);
        var installed = InstalledProgram.TryFind(spec.Executable ?? (isValkey ? "valkey-server" : "redis-server"));
        var choice = (isValkey ? _valkey : Redis).Choose(image, installed);
        var chosen = spec with { FallbackImage = null, Image = choice.Image, Executable = choice.GetExecutable(spec.Executable) };
        return choice.Explain(chosen.ToTopologySpec());
    }

    private static ServerProduct Create(string name, string image, string aptPackage, string package) =>
        new(name, "Redis", image) { AptPackage = aptPackage, DnfPackage = package, HomebrewFormula = package, RunsOnWindows = false };
}
