using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Clients;
using Armadillo.Testing.MariaDb.Launch;

namespace Armadillo.Testing.MariaDb;

/// <summary>Chooses between the installed MariaDB or MySQL and an image.</summary>
internal static class MariaDbProduct
{
    private static readonly ServerProduct _mariaDb = new("MariaDB", "MariaDb", ServerOptions.DefaultImage)
    {
        AptPackage = "mariadb-server",
        DnfPackage = "mariadb-server",
        HomebrewFormula = "mariadb",
    };

    private static readonly ServerProduct _mySql = new("MySQL", "MariaDb", "mysql:8.4")
    {
        HomebrewFormula = "mysql@8.4",
        OldestVersion = new Version(8, 4),
    };

    /// <returns>Null when the spec runs as it is.</returns>
    public static TopologySpec? ChooseServer(MariaDbSpec spec)
    {
        if (spec.FallbackImage is { Length: > 0 } image)
        {
            return ChooseWithFallback(spec, image);
        }

        var choice = spec.Executable is null ? _mariaDb.ChooseDefaultImage(InstalledProgram.TryFind("mariadbd")) : null;
        return choice?.Explain((spec with { Image = choice.Image }).ToTopologySpec());
    }

    private static TopologySpec ChooseWithFallback(MariaDbSpec spec, string image)
    {
        var isMySql = image.Split('/')[^1].Contains("mysql", StringComparison.Ordinal);
        var installed = InstalledProgram.TryFind(spec.Executable ?? (isMySql ? "mysqld" : "mariadbd"));

        // MariaDB's packages have a link or a copy with the name of MySQL's server.
        var isOtherProduct = isMySql && installed is not null && InstalledProgram.TryFindBeside(installed, "mariadbd") is not null;
        var choice = (isMySql ? _mySql : _mariaDb).Choose(image, isOtherProduct ? null : installed);
        var chosen = spec with { FallbackImage = null, Image = choice.Image, Executable = choice.GetExecutable(spec.Executable) };
        return choice.Explain(chosen.ToTopologySpec());
    }

    /// <summary>Reads the output of <c>--version</c>, as in "mysqld  Ver 9.6.0 for Linux"; null if the server was not asked.</summary>
    public static string? DescribeVersion(PlanContext plan)
    {
        if (plan.Answers is not [var answer, ..] || answer.Output.Split("  Ver ") is not [_, var version, ..])
        {
            return null;
        }

        var product = version.Contains("-MariaDB", StringComparison.Ordinal) ? "MariaDB" : "MySQL";
        return $"{product} {version.Split(' ', '-')[0]}";
    }

    /// <inheritdoc cref="ITopologySpec.FindProgram"/>
    public static string? FindProgram(MariaDbSpec spec, string name)
    {
        var isOwn = name.StartsWith("mariadb", StringComparison.Ordinal) || name.StartsWith("mysql", StringComparison.Ordinal);
        return isOwn ? ProgramSearch.FindBeside(spec.Executable, name) : null;
    }
}
