using System.ComponentModel;
using System.Globalization;
using Armadillo.Testing.ArangoDb.Programs;

namespace Armadillo.Testing.ArangoDb;

/// <summary>The arangod to run. The emulator is used only when chosen explicitly.</summary>
/// <remarks>
/// The server's JavaScript files are located relative to the executable, unless you set <c>JavaScriptDirectory</c>. A build tree that lacks
/// <c>icudtl.dat</c> or <c>icudtl_legacy.dat</c> next to the executable gets those of its source. An image's entry point is bypassed, and
/// secrets reach the container as files.
/// </remarks>
[TypeConverter(typeof(ArangodConverter))]
public sealed record Arangod
{
    private Arangod(string program, string description, bool isEmulator)
    {
        Program = program;
        Description = description;
        IsEmulator = isEmulator;
    }

    /// <summary>The container image that contains the executable; <see langword="null"/> for an executable on this machine.</summary>
    public string? Image { get; private init; }

    /// <summary>Address of a deployment that is already running; <see langword="null"/> for servers that are started.</summary>
    internal Uri? Address { get; private init; }

    /// <summary>User and password of the address; root without a password when it has none, as in a new installation.</summary>
    internal (string Name, string Password) Credentials => Address?.UserInfo.Split(':', 2) is [{ Length: > 0 } name, .. var password]
        ? (Uri.UnescapeDataString(name), Uri.UnescapeDataString(password.FirstOrDefault() ?? ""))
        : ("root", "");

    /// <summary>The executable to start; empty for a deployment that is already running.</summary>
    public string Program { get; }

    /// <summary>For reports, for example <c>the arangod emulator (native)</c>.</summary>
    public string Description { get; private init; }

    /// <summary>Whether it is the emulator, not a real arangod.</summary>
    public bool IsEmulator { get; }

    /// <summary>Arguments before all others.</summary>
    internal IReadOnlyList<string> LeadingArguments { get; private init; } = [];

    /// <summary>A real arangod at a path.</summary>
    /// <param name="path">Path of the executable; checked when the topology is planned.</param>
    public static Arangod FromPath(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return new Arangod(path, $"arangod at {path}", isEmulator: false);
    }

    /// <summary>A real arangod in containers of an image, for example <c>arangodb:3.12</c>.</summary>
    /// <param name="image">Name of the image, with tag or digest.</param>
    public static Arangod FromImage(string image)
    {
        ArgumentException.ThrowIfNullOrEmpty(image);

        // Not the entry point of the image, which first starts another server to prepare the database and then overrides options.
        return new Arangod("arangod", $"arangod in {image}", isEmulator: false) { Image = image };
    }

    /// <summary>
    /// A running deployment, for example on Kubernetes. Tests use it as it is, and are skipped when they need a server of their own to kill
    /// or restart.
    /// </summary>
    /// <remarks>
    /// <list type="bullet">
    /// <item><description>With user credentials, only coordinators are available. With the deployment's JWT secret
    /// (<c>ArangoDb:JwtSecretFile</c>), the library also uses the agency and all other servers that it can reach.</description></item>
    /// <item><description>Nothing is stopped at the end. Tests that kill, suspend, restart, add or remove a server are skipped with the
    /// reason.</description></item>
    /// <item><description>Others may be using the deployment, so only the fixture's own database is reset. The databases and users that
    /// the kit has created are dropped by the same process. If that process is killed, they stay.</description></item>
    /// <item><description>A failure point or a maintenance mode that was already on stays on, also after <c>ClearAsync</c>. A maintenance
    /// mode, log level or agency setting that others change during the test keeps their value. The event log says what was left
    /// alone.</description></item>
    /// <item><description>Tests are skipped if their change could not be undone safely: maintenance without the JWT secret, the agency's
    /// delays, and cleaning out a server that others have cleaned out.</description></item>
    /// <item><description>What a test asks for explicitly does happen, such as moving shards or writing to the agency. With the JWT secret,
    /// the marks of the last tests stay in the agency at <c>arango/.armadillo/tests</c>.</description></item>
    /// </list>
    /// </remarks>
    /// <param name="address">
    /// Address of a single server, coordinator or agent, for example <c>https://root:password@db.example:8529</c>. With the secret in
    /// <see cref="ArangoSpec.JwtSecretFile"/> it needs no user, and agents and database servers can be used too.
    /// </param>
    public static Arangod FromAddress(Uri address)
    {
        ArgumentNullException.ThrowIfNull(address);
        return new Arangod("", $"the deployment at {address.GetLeftPart(UriPartial.Scheme)}{address.Authority}", isEmulator: false) { Address = address };
    }

    /// <summary>The emulator of the package Armadillo.ArangodEmulator, which copies it beside the test assembly.</summary>
    /// <exception cref="ArangodNotFoundException">The file does not exist.</exception>
    public static Arangod Emulator() => EmulatorLocator.Find();

    /// <summary>The emulator with another version number, to upgrade from. Nothing else differs.</summary>
    /// <param name="version">For example <c>3.11.14</c>.</param>
    /// <inheritdoc cref="Emulator()"/>
    public static Arangod Emulator(string version)
    {
        ArgumentException.ThrowIfNullOrEmpty(version);
        var emulator = Emulator();
        return emulator with { Description = $"{emulator.Description} as version {version}", LeadingArguments = [.. emulator.LeadingArguments, $"--emulator.version={version}"] };
    }

    /// <summary>
    /// The arangod selected by the environment: the variable <c>ARMADILLO_ARANGOD</c> (a path, the address of a running deployment, <c>docker:</c> and an image, or <c>emulator</c>), otherwise
    /// the installed <c>arangod</c>, otherwise the image <c>arangodb:3.12</c>.
    /// </summary>
    /// <exception cref="ArangodNotFoundException">The variable names no server.</exception>
    public static Arangod FromEnvironment() => ArangodLocator.Find(
        Environment.GetEnvironmentVariable(ArangodLocator.VariableName), Environment.GetEnvironmentVariable("PATH"));

    internal static Arangod CreateEmulator(string program, string description, IReadOnlyList<string> leadingArguments) =>
        new(program, description, isEmulator: true) { LeadingArguments = leadingArguments };

    /// <summary>The same executable with the same arguments.</summary>
    public bool Equals(Arangod? other) => other is not null
        && Program == other.Program
        && Description == other.Description
        && Image == other.Image
        && Address?.OriginalString == other.Address?.OriginalString // The equality of Uri ignores the user.
        && LeadingArguments.SequenceEqual(other.LeadingArguments);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Program, Description);

    /// <inheritdoc/>
    public override string ToString() => Description;
}

/// <summary>Reads <c>emulator</c>, <c>docker:</c> with an image, an address, or a path from configuration.</summary>
internal sealed class ArangodConverter : TypeConverter
{
    public override bool CanConvertFrom(ITypeDescriptorContext? context, Type sourceType) => sourceType == typeof(string);

    public override object ConvertFrom(ITypeDescriptorContext? context, CultureInfo? culture, object value)
    {
        var text = (string)value;
        try
        {
            return ArangodLocator.Parse(text, Path.GetFullPath(text))
                ?? throw new FormatException($"There is no file '{Path.GetFullPath(text)}'. Use the path of an arangod, the address of a running deployment, docker:IMAGE, or the word emulator.");
        }
        catch (ArangodNotFoundException e)
        {
            throw new FormatException(e.Message, e);
        }
    }
}

/// <summary>The chosen arangod was not found.</summary>
public sealed class ArangodNotFoundException : Exception
{
    /// <summary>Creates the exception.</summary>
    public ArangodNotFoundException(string message)
        : base(message)
    {
    }
}
