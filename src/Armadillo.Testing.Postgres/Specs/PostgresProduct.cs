using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Pooling;
using Armadillo.Testing.Postgres.Programs;

namespace Armadillo.Testing.Postgres.Specs;

/// <summary>Chooses between the installed PostgreSQL or PgBouncer and an image.</summary>
internal static partial class PostgresProduct
{
    private static readonly ServerProduct _pgBouncer = new("PgBouncer", "Postgres", "edoburu/pgbouncer:v1.25.2-p0")
    {
        AptPackage = "pgbouncer",
        DnfPackage = "pgbouncer",
        HomebrewFormula = "pgbouncer",
        PathSetting = null,
        HasExistingServer = false,
    };

    private static ServerProduct Product => PostgresInstallation.Product;

    /// <returns>Null when the spec runs as it is.</returns>
    public static TopologySpec? ChoosePgBouncer(PostgresSpec spec)
    {
        if (_pgBouncer.ChooseDefaultImage(InstalledProgram.TryFind("pgbouncer")) is not { } choice)
        {
            return null;
        }

        var pooled = spec with { PgBouncerImage = choice.Image };
        var topology = pooled.ToTopologySpec();

        // A container in a virtual machine, as with Docker Desktop, cannot reach a server that is a process of this machine.
        if (topology.Source is PostgresSpec { Image: null })
        {
            if (NamesInstallation(spec))
            {
                return null;
            }

            topology = MoveServerToImage(pooled);
        }

        return choice.ExplainCompanion(topology, PgBouncerBuilder.GetName(spec.Name));
    }

    /// <returns>Null when the spec runs as it is.</returns>
    public static TopologySpec? ChooseServer(PostgresSpec spec)
    {
        if (spec.FallbackImage is { Length: > 0 } image)
        {
            return ChooseWithFallback(spec, image);
        }

        var choice = NamesInstallation(spec) ? null : ChooseDefaultImage(spec.Version);
        return choice?.Explain((spec with { Image = choice.Image, Version = null }).ToTopologySpec());
    }

    private static bool NamesInstallation(PostgresSpec spec) => (spec.Executable ?? spec.ProgramDirectory) is not null;

    private static string GetDefaultImage(int? version) => version is null ? Product.DefaultImage : $"postgres:{Format(version)}";

    private static TopologySpec MoveServerToImage(PostgresSpec spec)
    {
        var image = spec.FallbackImage is { Length: > 0 } fallback ? fallback : GetDefaultImage(spec.Version);
        var choice = _pgBouncer.RequireDefaultImage(image, "PgBouncer runs in a container");
        return choice.Explain((spec with { Image = image, ImageVersion = spec.Version, Version = null }).ToTopologySpec());
    }

    /// <summary>An untested version gets no image, and so the error that lists the installed ones.</summary>
    private static ServerChoice? ChooseDefaultImage(int? version)
    {
        var installed = PostgresInstallation.FindAll().ConvertAll(installation => installation.Version);
        if (version is { } required)
        {
            return installed.Contains(required) || required > PostgresInstallation.NewestVersion
                ? null
                : Product.RequireDefaultImage(GetDefaultImage(required), $"PostgreSQL {Format(required)} is not installed");
        }

        return installed switch
        {
            [] => Product.ChooseDefaultImage(executable: null),
            [< PostgresInstallation.MinVersion and var newest, ..] =>
                Product.RequireDefaultImage(Product.DefaultImage, $"the installed PostgreSQL has version {Format(newest)}"),
            _ => null,
        };
    }

    private static TopologySpec ChooseWithFallback(PostgresSpec spec, string image)
    {
        var tagged = VersionOfExtensionImage().Match(image) is { Success: true } match ? match.Value : Product.GetSeries(image);
        var version = spec.Version ?? (int.TryParse(tagged, CultureInfo.InvariantCulture, out var number) ? number : null);
        var installation = TryFind(spec with { Version = version }) ?? TryFind(spec with { Version = null });
        var choice = Product.Choose(image, installation?.ServerPath, _ => Format(installation?.Version), Format(version));
        if (choice.Image is null && FindMissingExtension(spec, installation!) is { } extension)
        {
            var reason = $"the installed PostgreSQL lacks the extension {extension}";
            choice = Product.RequireImage(image, reason, "Start Docker or Podman, or install that extension.");
        }

        spec = spec with { FallbackImage = null };
        var chosen = choice.Image is not null
            ? spec with { Image = image, ImageVersion = spec.Version, Version = null, ProgramDirectory = null, Executable = null }
            : spec with { Version = installation!.Version };
        return choice.Explain(chosen.ToTopologySpec());
    }

    /// <inheritdoc cref="ITopologySpec.FindProgram"/>
    public static string? FindProgram(PostgresSpec spec, string name)
    {
        if (name == "pgbouncer")
        {
            return InstalledProgram.TryFind(name);
        }

        return TryFind(spec with { Image = null, ExistingServer = null })?.GetPath(name) is { } path && File.Exists(path) ? path : null;
    }

    /// <returns>Null when all are installed, or when that is unknown.</returns>
    private static string? FindMissingExtension(PostgresSpec spec, PostgresInstallation installation)
    {
        // PostgreSQL 18 has the first of these settings, and Debian's earlier builds have the second.
        var looksElsewhere = spec.Settings.Keys.Any(name => name.ToLowerInvariant() is "extension_control_path" or "extension_destdir");
        if (spec.Extensions.Count == 0 || looksElsewhere || installation.FindControlFileDirectory() is not { } directory)
        {
            return null;
        }

        return spec.Extensions.FirstOrDefault(name => !File.Exists(Path.Combine(directory, $"{name}.control")));
    }

    private static string? Format(int? version) => version?.ToString(CultureInfo.InvariantCulture);

    private static PostgresInstallation? TryFind(PostgresSpec spec)
    {
        try
        {
            return spec.FindInstallation();
        }
        catch (SpecException)
        {
            return null;
        }
    }

    /// <summary>Matches the version of the server in a tag that begins with that of an extension, such as <c>0.8.0-pg17</c>.</summary>
    [GeneratedRegex("(?<=:([^/:]*[-_.])?pg)[0-9]+(?=[^/:]*($|@))", RegexOptions.ExplicitCapture)]
    private static partial Regex VersionOfExtensionImage();
}
