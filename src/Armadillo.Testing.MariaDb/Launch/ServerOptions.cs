namespace Armadillo.Testing.MariaDb.Launch;

/// <summary>What a spec says about a server that the kit starts, with all defaults applied.</summary>
internal sealed class ServerOptions
{
    /// <summary>The user that every such server has, and as whom the kit works.</summary>
    public const string Root = "root";

    public const string DefaultImage = "mariadb:11.8";

    public required string Name { get; init; }

    public required string? Image { get; init; }

    public required string? Executable { get; init; }

    public required IReadOnlyList<string> Arguments { get; init; }

    /// <summary>The default time zone if it is a name, which the server knows only after the zones are loaded; otherwise null.</summary>
    public string? NamedTimeZone => TimeZoneOption.FindName(Arguments);

    public required string Database { get; init; }

    public required string User { get; init; }

    /// <summary>The password of <see cref="User"/> that the test author gave.</summary>
    public required string? Password { get; init; }

    public required bool IsSuperuser { get; init; }

    /// <summary>Where initialized data directories are cached; null for the user's cache directory.</summary>
    public required string? CacheDirectory { get; init; }
}
