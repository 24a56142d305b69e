using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ForeignServers;

/// <summary>The addresses in a configured value: a URL, <c>Host=a;Port=1</c>, or <c>a:1,b:2,option=value</c>.</summary>
internal sealed partial class AddressValue
{
    private const int MaxLength = 8192;

    private static readonly string[] _hostKeywords =
        ["Host", "Server", "Data Source", "DataSource", "Address", "HostName", "Addr", "Network Address"];

    private readonly Dictionary<string, string> _keywords = new(StringComparer.OrdinalIgnoreCase);
    private readonly string? _path;

    public AddressValue(string text)
    {
        if (text.Length > MaxLength)
        {
            return;
        }

        text = text.Trim();
        if (Url().Match(text) is { Success: true } url)
        {
            Scheme = url.Groups["scheme"].Value;
            _path = text[url.Length..].Split('?')[0];
            AddHosts(url.Groups["hosts"].Value, port: null);
        }
        else if (text.Split(',')[0].Contains('=', StringComparison.Ordinal))
        {
            ReadConnectionString(text);
        }
        else
        {
            AddKeywords(text.Split(','));
            AddHosts(text, port: null);
        }
    }

    /// <summary>Null unless the whole value is a URL.</summary>
    public string? Scheme { get; }

    public List<HostAndPort> Addresses { get; } = [];

    /// <summary>Whether the value has keywords, unlike a plain host name.</summary>
    public bool HasKeywords => _keywords.Count > 0;

    private string? Database => _path?.TrimStart('/') ?? _keywords.GetValueOrDefault("Database");

    /// <summary>Returns whether both values lead to the same database of the same server.</summary>
    public bool HasSameTarget(AddressValue other) =>
        Addresses.Count > 0 && Addresses.SequenceEqual(other.Addresses) && Database == other.Database;

    /// <summary>Returns whether the scheme, the keywords or the port show that the value leads to a product.</summary>
    public bool BelongsTo(ServerAddressing product) => product.Schemes.Contains(Scheme, StringComparer.OrdinalIgnoreCase)
        || product.IsConnectionString(_keywords)
        || Addresses.Exists(address => address.Port == product.DefaultPort);

    /// <summary>Not <see cref="Uri"/>, which refuses several hosts. The last @ ends the login, so no password becomes a host.</summary>
    [GeneratedRegex(@"^(jdbc:)?(?<scheme>[a-zA-Z][\w+.-]*)://([^?]*@|[^/]*@)?(?<hosts>[^/?#]*)")]
    private static partial Regex Url();

    [GeneratedRegex("""(=\s*"[^"]*"|=\s*'[^']*'|[^;])+""")]
    private static partial Regex Pair();

    private void ReadConnectionString(string text)
    {
        AddKeywords(Pair().Matches(text).Select(pair => pair.Value));
        var hosts = _hostKeywords.Select(_keywords.GetValueOrDefault).FirstOrDefault(value => value is not null) ?? "";
        if (Url().Match(hosts) is { Success: true } url)
        {
            hosts = url.Groups["hosts"].Value;
        }

        AddHosts(hosts, HostAndPort.ParsePort(_keywords.GetValueOrDefault("Port")));
    }

    private void AddKeywords(IEnumerable<string> pairs)
    {
        foreach (var pair in pairs)
        {
            if (pair.Split('=', 2, StringSplitOptions.TrimEntries) is [var keyword, var value])
            {
                _keywords[keyword] = value.Trim('"', '\'');
            }
        }
    }

    private void AddHosts(string hosts, int? port)
    {
        var addresses = hosts.Split(',').Select(HostAndPort.Parse).TakeWhile(address => address is not null).OfType<HostAndPort>();
        Addresses.AddRange(addresses.Select(address => address with { Port = address.Port ?? port }));
    }
}
