using System.Globalization;
using System.IO.Enumeration;

namespace Armadillo.Testing.ForeignServers;

/// <summary>Allows or refuses an address in the process of an application. The first rule that matches decides.</summary>
/// <remarks>The startup hook compiles this file too. It reads the rules from a file beside itself, one on each line.</remarks>
/// <param name="Address">The address. In its host, <see cref="AnyText"/> is a wildcard.</param>
/// <param name="Message">Why it is refused, with <see cref="UsedAddress"/> for the address; empty if the address is allowed.</param>
internal sealed record ProcessRule(HostAndPort Address, string Message = "")
{
    public const string FileName = "armadillo-startup-hook.rules";
    public const string AnyText = "*";
    public const string UsedAddress = "{address}";

    public bool IsRefusal => Message.Length > 0;

    public static ProcessRule Parse(string line)
    {
        var fields = Array.ConvertAll(line.Split(' '), Uri.UnescapeDataString);
        return new ProcessRule(new HostAndPort(fields[0], HostAndPort.ParsePort(fields[1])), fields[2]);
    }

    public bool Matches(HostAndPort used)
    {
        if (Address.Host.Contains(AnyText, StringComparison.Ordinal))
        {
            return Address.Port == used.Port && FileSystemName.MatchesSimpleExpression(Address.Host, used.Host);
        }

        return IsRefusal ? Address.LeadsTo(used, defaultPort: null) : Address.Admits(used);
    }

    public string Format() =>
        string.Create(CultureInfo.InvariantCulture, $"{Uri.EscapeDataString(Address.Host)} {Address.Port} {Uri.EscapeDataString(Message)}");
}
