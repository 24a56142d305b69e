namespace Armadillo.Testing.Native;

/// <summary>For files that may vanish, be locked or belong to another user at any moment, where the caller can do without them.</summary>
internal static class FileErrors
{
    /// <summary>Returns what was read, or the fallback when the system refuses.</summary>
    public static T ReadOr<T>(T fallback, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return fallback;
        }
    }

    /// <summary>Changes something, unless the system refuses.</summary>
    public static void Ignore(Action change) => ReadOr(false, () =>
    {
        change();
        return true;
    });
}
