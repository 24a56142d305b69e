using Armadillo.Testing.Kits;

namespace Armadillo.Testing.MongoDb.Specs;

/// <summary>Chooses between the installed MongoDB and an image.</summary>
internal static class MongoDbProduct
{
    public static ServerProduct Product { get; } = new("MongoDB", "MongoDb", "mongo:8.3")
    {
        HomebrewFormula = "mongodb/brew/mongodb-community",
        HasExistingServer = false,
        OldestVersion = new Version(5, 0),
    };

    /// <returns>Null when the spec runs as it is.</returns>
    public static TopologySpec? ChooseServer(MongoDbSpec spec)
    {
        if (spec.FallbackImage is { Length: > 0 } image)
        {
            return ChooseWithFallback(spec, image);
        }

        var choice = spec.Executable is null ? Product.ChooseDefaultImage(InstalledProgram.TryFind("mongod")) : null;
        return choice?.Explain((spec with { Image = choice.Image }).ToTopologySpec());
    }

    private static TopologySpec ChooseWithFallback(MongoDbSpec spec, string image)
    {
        var choice = Product.Choose(image, InstalledProgram.TryFind(spec.Executable ?? "mongod"));
        var chosen = spec with { FallbackImage = null, Image = choice.Image, Executable = choice.GetExecutable(spec.Executable) };
        return choice.Explain(chosen.ToTopologySpec());
    }
}
