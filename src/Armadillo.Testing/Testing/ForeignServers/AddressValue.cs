using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ForeignServers;

/// <summary>The addresses in a configured value: a URL, <c>Host=a;Port=1</c>, or <c>a:1,b:2,option=value</c>.</summary>
internal sealed partial class AddressValue
{
    private const int MaxLength = 8192;

    private static readonly string[] _hostKeywords =
        ["Host", "Server", "Data Source", "DataSource", "Address", "HostName", "Addr", "Network Address"];

    private static readonly string[] _databaseKeywords = ["Database", "DB", "Initial Catalog"];
    private static readonly string[] _userKeywords = ["User ID", "User", "UID"];

    /// <summary>
    /// The keywords of Microsoft.Data.SqlClient, ODBC and OLE DB that identify them, without spaces. See
    /// https://learn.microsoft.com/dotnet/api/microsoft.data.sqlclient.sqlconnection.connectionstring.
    /// </summary>
    private static readonly string[] _sqlServerKeywords =
    [
        "Trusted_Connection", "IntegratedSecurity", "TrustServerCertificate", "Encrypt", "MultipleActiveResultSets", "Authentication",
        "AttachDbFilename", "ApplicationIntent", "MultiSubnetFailover", "FailoverPartner", "ConnectRetryCount", "UserInstance",
        "WorkstationID", "PacketSize", "HostNameInCertificate", "ColumnEncryptionSetting", "Driver", "Provider",
    ];

    private static readonly string[] _keywordsThatSqlServerLacks = ["Host", "Port", "Username", "SslMode", "SearchPath", "CharSet"];

    /// <summary>With that driver among the dependencies, a string that it would accept needs no other explanation.</summary>
    private static readonly bool _hasSqlServerDriver =
        $"{AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")}".Contains(".Data.SqlClient.dll", StringComparison.OrdinalIgnoreCase);

    /// <summary>The default ports of SQL Server, Oracle, Firebird, MySQL, PostgreSQL, ClickHouse and Db2.</summary>
    private static readonly int?[] _databasePorts = [1433, 1521, 3050, 3306, 5432, 8123, 8443, 9000, 50000];

    private readonly Dictionary<string, string> _keywords = new(StringComparer.OrdinalIgnoreCase);
    private bool _isForSqlServer;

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

    /// <summary>Returns whether the scheme, the keywords or the port show that the value leads to a product.</summary>
    public bool BelongsTo(ServerAddressing product) => product.Schemes.Contains(Scheme, StringComparer.OrdinalIgnoreCase)
        || product.IsConnectionString(_keywords)
        || Addresses.Exists(address => address.Port == product.DefaultPort);

    /// <summary>Returns whether a driver of a product would accept the value, and nothing in it points to another product.</summary>
    public bool MayBelongTo(ServerAddressing product) => !_isForSqlServer
        && product.HostKeywords.Any(_keywords.ContainsKey) && _databaseKeywords.Any(_keywords.ContainsKey)
        && Addresses.Exists(address => !_databasePorts.Contains(address.Port));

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

        var keywords = _keywords.Keys.Select(keyword => keyword.Replace(" ", "", StringComparison.Ordinal)).ToList();
        if (keywords.Intersect(_keywordsThatSqlServerLacks, StringComparer.OrdinalIgnoreCase).Any())
        {
            return;
        }

        // Only SQL Server writes a port after a comma, and sa is its administrator.
        _isForSqlServer = keywords.Intersect(_sqlServerKeywords, StringComparer.OrdinalIgnoreCase).Any() || _hasSqlServerDriver
            || HostAndPort.ParsePort(hosts.Split(',').ElementAtOrDefault(1)) is not null
            || _userKeywords.Any(keyword => _keywords.GetValueOrDefault(keyword) is "sa" or "SA");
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
