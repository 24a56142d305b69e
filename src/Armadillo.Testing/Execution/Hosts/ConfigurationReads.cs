using Armadillo.Testing.Callbacks;
using Microsoft.Extensions.Configuration;

namespace Armadillo.Testing.Hosts;

/// <summary>Marks the library's own reads of an application's configuration, which must not count as the use of a value.</summary>
internal static class ConfigurationReads
{
    [ThreadStatic]
    private static int _depth;

    public static bool IsLibraryReading => _depth > 0;

    /// <summary>Marks the reads of the calling thread until the result is disposed.</summary>
    public static IDisposable Begin()
    {
        _depth++;
        return new Disposal(static () => _depth--);
    }

    public static List<KeyValuePair<string, string?>> ListAll(IConfiguration? configuration)
    {
        using var reading = Begin();
        return [.. configuration?.AsEnumerable() ?? []];
    }
}
