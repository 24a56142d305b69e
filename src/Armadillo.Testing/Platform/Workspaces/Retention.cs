namespace Armadillo.Testing;

/// <summary>Specifies what happens to a topology's directory after the topology stops.</summary>
/// <remarks>
/// <para>
/// By default, a topology's directory is deleted after a clean run, and kept after a failed test, a crash, a failed start or an unclean
/// stop. Without an adapter, it is also kept after a wait times out. The logs are complete, but the data is from the last test on that
/// topology. Files with secrets that you supplied are always deleted.
/// </para>
/// <para>
/// To preserve a kept directory, move it elsewhere or append something to its name, such as <c>.saved</c>. Later runs delete only
/// directories that have both the generated name, <c>armadillo-NAME-DATE-TIME-ID</c>, and the library's <c>.owner</c> file. They never
/// follow symbolic links.
/// </para>
/// </remarks>
public enum Retention
{
    /// <summary>
    /// Deleted after a clean run; kept, and its path reported, after a failed test, a crash, a failed start or an unclean stop.
    /// </summary>
    DeleteWhenClean,

    /// <summary>Kept after clean runs, too, up to <see cref="ArmadilloOptions.MaxKeptDirectories"/>.</summary>
    Keep,

    /// <summary>Always deleted, also after a crash.</summary>
    Delete,
}
