using Armadillo.Testing.Kits;

namespace Armadillo.Testing.RabbitMq.Specs;

/// <summary>Finds the installed RabbitMQ, and chooses between it and an image.</summary>
internal static class RabbitMqProduct
{
    public const string ExecutableName = "rabbitmq-server";

    /// <summary>The script behind Debian's wrapper, which refuses every user but root and rabbitmq.</summary>
    private const string DebianExecutable = "/usr/lib/rabbitmq/bin/rabbitmq-server";

    private static readonly string[] _debianWrappers = ["/usr/sbin/rabbitmq-server", "/sbin/rabbitmq-server"];

    private static readonly ServerProduct _product = new("RabbitMQ", "RabbitMq", "rabbitmq:4.3")
    {
        AptPackage = "rabbitmq-server",
        DnfPackage = "rabbitmq-server",
        HomebrewFormula = "rabbitmq",
    };

    public static string FindExecutable() => TryFindExecutable() ?? ExecutableName;

    /// <returns>Null when the spec runs as it is.</returns>
    public static TopologySpec? ChooseServer(RabbitMqSpec spec)
    {
        if (spec.FallbackImage is { Length: > 0 } image)
        {
            return ChooseWithFallback(spec, image);
        }

        var choice = spec.Executable is null ? _product.ChooseDefaultImage(TryFindExecutable()) : null;
        return choice?.Explain((spec with { Image = choice.Image }).ToTopologySpec());
    }

    private static TopologySpec ChooseWithFallback(RabbitMqSpec spec, string image)
    {
        var installed = spec.Executable is null ? TryFindExecutable() : InstalledProgram.TryFind(spec.Executable);
        var choice = _product.Choose(image, installed, ReadVersion);
        var chosen = spec with { FallbackImage = null, Image = choice.Image, Executable = choice.GetExecutable(spec.Executable) };
        return choice.Explain(chosen.ToTopologySpec());
    }

    /// <inheritdoc cref="ITopologySpec.FindProgram"/>
    public static string? FindProgram(RabbitMqSpec spec, string name) =>
        InstalledProgram.TryFindBeside(spec.Executable, name) ?? (name == ExecutableName ? TryFindExecutable() : null);

    private static string? TryFindExecutable()
    {
        var path = InstalledProgram.TryFind(ExecutableName);
        return _debianWrappers.Contains(path) && File.Exists(DebianExecutable) ? DebianExecutable : path;
    }

    /// <summary>The script has no option for its version, but an installation names each of its Erlang applications with it.</summary>
    private static string? ReadVersion(string executable)
    {
        const string Prefix = "rabbit_common-";
        var script = File.ResolveLinkTarget(executable, returnFinalTarget: true)?.FullName ?? executable;
        var plugins = Path.GetFullPath("../plugins", Path.GetDirectoryName(Path.GetFullPath(script))!);
        return Directory.Exists(plugins) && Directory.GetFileSystemEntries(plugins, $"{Prefix}*") is [var application]
            ? Path.GetFileName(application)[Prefix.Length..].Replace(".ez", "", StringComparison.Ordinal)
            : null;
    }
}
