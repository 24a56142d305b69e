using System.ComponentModel;
using System.Globalization;

namespace Armadillo.Testing;

/// <summary>The range of ports that instances get; both ends are included.</summary>
/// <remarks>
/// A port's lease is machine-wide, and lasts until the topology ends. It is held by a bound abstract socket on Linux and by a locked file
/// on other platforms, and either is released when its process ends.
/// </remarks>
/// <param name="First">The lowest port, 1024 to 65535.</param>
/// <param name="Last">The highest port, <paramref name="First"/> to 65535.</param>
[TypeConverter(typeof(PortRangeConverter))]
public readonly record struct PortRange(int First, int Last)
{
    /// <summary>
    /// 20000 to 32767: below the range from which Linux takes local ports for outgoing connections (32768 and up), so an
    /// outgoing connection never uses a leased port.
    /// </summary>
    public static PortRange Default => new(20000, 32767);

    /// <inheritdoc/>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{First}-{Last}");
}

/// <summary>Reads ranges such as <c>20000-25000</c> from configuration.</summary>
internal sealed class PortRangeConverter : TypeConverter
{
    public override bool CanConvertFrom(ITypeDescriptorContext? context, Type sourceType) => sourceType == typeof(string);

    public override object ConvertFrom(ITypeDescriptorContext? context, CultureInfo? culture, object value) =>
        ((string)value).Split('-', StringSplitOptions.TrimEntries) is [var first, var last]
        && int.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var from)
        && int.TryParse(last, NumberStyles.None, CultureInfo.InvariantCulture, out var to)
            ? new PortRange(from, to)
            : throw new FormatException($"'{value}' is not a range of ports such as {PortRange.Default}.");
}
