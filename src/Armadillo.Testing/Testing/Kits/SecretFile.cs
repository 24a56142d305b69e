using System.ComponentModel;
using System.Security.Cryptography;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Kits;

/// <summary>
/// Passwords, keys and tokens for a server. Never make them arguments, which every user of the machine can read. Reports do not contain such a
/// file, and hide its words elsewhere.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SecretFile
{
    private const string Password = "password";

    /// <summary>Makes a password for a server that is being planned.</summary>
    /// <param name="plan">The server.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>Letters and digits.</returns>
    public static async Task<string> CreatePasswordAsync(PlanContext plan, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(plan);
        var password = RandomNumberGenerator.GetHexString(32, lowercase: true);
        await WriteAsync(Path.Combine(plan.Self.Directories.Root, Password), password, cancellationToken).ConfigureAwait(false);
        return password;
    }

    /// <summary>Returns the password that <see cref="CreatePasswordAsync"/> has made.</summary>
    public static string ReadPassword(PlanContext plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        return File.ReadAllText(Path.Combine(plan.Self.Directories.Root, Password));
    }

    /// <summary>Returns the path for a file with a secret that the test author gave. It is deleted even when the logs are kept.</summary>
    /// <param name="plan">The server.</param>
    /// <param name="name">Name of the file.</param>
    public static string GetUserSecretPath(PlanContext plan, string name)
    {
        ArgumentNullException.ThrowIfNull(plan);
        return Path.Combine(plan.Self.Directories.UserSecrets, name);
    }

    /// <summary>
    /// Writes a file that only the user of the server can read: the owner of the directory. Replaces an existing file. The directory may be kept
    /// after the tests, so a secret that the test author gave stays in the author's own file, or goes to <see cref="GetUserSecretPath"/>.
    /// </summary>
    /// <param name="path">The file, in a directory of the topology.</param>
    /// <param name="text">The secret, or lines that contain it.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public static async Task WriteAsync(string path, string text, CancellationToken cancellationToken)
    {
        var directory = Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!).FullName;

        // An existing file would keep its mode.
        File.Delete(path);
        await PrivateFile.WriteAsync(path, text, cancellationToken).ConfigureAwait(false);
        FileOwner.Copy(directory, path);
    }
}
