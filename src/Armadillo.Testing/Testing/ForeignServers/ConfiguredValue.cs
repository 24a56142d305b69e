using System.ComponentModel;

namespace Armadillo.Testing.ForeignServers;

/// <summary>Where a value in the configuration of an application comes from.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ValueOrigin
{
    /// <summary>A source of the application, such as a file or an environment variable.</summary>
    Application,

    /// <summary>A source of the application, whose value the fixture or a test has replaced.</summary>
    Replaced,

    /// <summary>The fixture or a test.</summary>
    Test,

    /// <summary>Any source. The fixture allows the server that the value leads to.</summary>
    Allowed,
}

/// <summary>A value in the configuration of an application. Not a record, which would print a password.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ConfiguredValue(string key, string text, ValueOrigin origin)
{
    /// <summary>The key from which a port was appended to the text. Default: none.</summary>
    public string? PortKey { get; init; }

    internal string Key => key;

    internal ValueOrigin Origin => origin;

    internal AddressValue Value { get; } = new(text);

    internal bool LeadsTo(HostAndPort address, int? defaultPort) => Value.Addresses.Exists(own => own.LeadsTo(address, defaultPort));
}
