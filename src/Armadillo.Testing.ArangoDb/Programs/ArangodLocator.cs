using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Programs;

/// <summary>Finds the arangod selected by the environment.</summary>
internal static class ArangodLocator
{
    public const string VariableName = "ARMADILLO_ARANGOD";

    private const string ImagePrefix = "docker:";

    private static readonly ServerProduct _product = new("ArangoDB", "ArangoDb", "arangodb:3.12")
    {
        PathSetting = nameof(Arangod),
        HasExistingServer = false,
        Alternatives = "To use the emulator of the package Armadillo.ArangodEmulator, set ArangoDb:Arangod or the variable "
            + $"{VariableName} to 'emulator'. Both also take the address of a running deployment.",
        RunsOnWindows = false,
    };

    public static bool IsChosenByVariable => !string.IsNullOrWhiteSpace(Environment.GetEnvironmentVariable(VariableName));

    /// <summary>Chooses between the installed arangod and an image. The choice is null for one that needs no explanation.</summary>
    public static (Arangod Arangod, ServerChoice? Choice) Choose(string? fallbackImage)
    {
        var installed = InstalledProgram.TryFind("arangod");
        var choice = string.IsNullOrEmpty(fallbackImage)
            ? _product.ChooseDefaultImage(installed)
            : _product.Choose(fallbackImage, installed);
        return (choice?.Image is { } image ? Arangod.FromImage(image) : Arangod.FromPath(installed!), choice);
    }

    /// <summary>Returns the arangod with this name: <c>emulator</c>, an address, <c>docker:</c> and an image, or a path. Null when there is no such file.</summary>
    public static Arangod? Parse(string name, string fullPath) => name switch
    {
        "emulator" => EmulatorLocator.Find(),
        _ when Uri.TryCreate(name, UriKind.Absolute, out var address) && address.Scheme is "http" or "https" && !address.PathAndQuery.Contains('@', StringComparison.Ordinal) && address.Fragment.Length == 0 => Arangod.FromAddress(address),

        // The message must not show the password.
        _ when name.Contains("://", StringComparison.Ordinal) => throw new ArangodNotFoundException(
            "The arangod is given as an address that cannot be read. It must look like https://user:password@host:8529. Encode special characters of the password: %23 for #, %2F for /, %3F for ?, %40 for @, %25 for %."),
        _ when name.StartsWith(ImagePrefix, StringComparison.Ordinal) && name.Length > ImagePrefix.Length => Arangod.FromImage(name[ImagePrefix.Length..]),
        _ => File.Exists(fullPath) ? Arangod.FromPath(fullPath) : null,
    };

    public static Arangod Find(string? variableValue, string? searchPath)
    {
        if (!string.IsNullOrWhiteSpace(variableValue))
        {
            return Parse(variableValue, Path.GetFullPath(variableValue))
                ?? throw new ArangodNotFoundException(
                    $"The variable {VariableName} is '{variableValue}', but there is no file '{Path.GetFullPath(variableValue)}'. Set it to the path of an arangod, the address of a running deployment, docker:IMAGE, or the word emulator.");
        }

        return FindOnPath("arangod", searchPath) is { } path ? Arangod.FromPath(path) : Choose(fallbackImage: null).Arangod;
    }

    /// <summary>Returns the first file with this name in the directories of a search path; null when there is none.</summary>
    public static string? FindOnPath(string name, string? searchPath) =>
        (searchPath ?? "").Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Select(directory => Path.Combine(directory, name))
            .FirstOrDefault(InstalledProgram.Exists);
}
