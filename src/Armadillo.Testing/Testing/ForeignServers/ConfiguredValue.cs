using System.ComponentModel;

namespace Armadillo.Testing.ForeignServers;

/// <summary>A value in the configuration of an application. Not a record, which would print a password.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ConfiguredValue(string key, string text, ValueOrigin origin)
{
    /// <summary>The key from which a port was appended to the text. Default: none.</summary>
    public string? PortKey { get; init; }

    internal string Key => key;

    internal ValueOrigin Origin => origin;

    internal AddressValue Value { get; } = new(text);

    /// <summary>Returns whether the value is an address with appended text, or leads to the same database in another notation.</summary>
    public bool IsDerivedFrom(string address)
    {
        ArgumentNullException.ThrowIfNull(address);
        var original = new AddressValue(address);
        var isAppended = text.Contains($"{address};", StringComparison.Ordinal) || text.EndsWith($";{address}", StringComparison.Ordinal);
        return (isAppended && original.HasKeywords) || Value.HasSameTarget(original);
    }

    internal bool LeadsTo(HostAndPort address, int? defaultPort) => Value.Addresses.Exists(own => own.LeadsTo(address, defaultPort));
}
