using Armadillo.Testing.ForeignServers;

namespace Armadillo.Testing.Hooks;

/// <summary>
/// Ends the application before one of its sockets connects to a foreign server. The application could catch an exception, and the test
/// host would not learn of it.
/// </summary>
internal static class ForeignServerHook
{
    /// <summary><c>EX_CONFIG</c> of <c>sysexits.h</c>.</summary>
    private const int ConfigurationError = 78;

    /// <summary>The runtime does not keep a listener alive.</summary>
    internal static SocketConnects? Listener { get; private set; }

    public static void Start()
    {
        var path = Path.Combine(Path.GetDirectoryName(typeof(ForeignServerHook).Assembly.Location)!, ProcessRule.FileName);
        if (File.Exists(path))
        {
            var rules = Array.ConvertAll(File.ReadAllLines(path), ProcessRule.Parse);
            Listener = new SocketConnects(address => Check(rules, address));
        }
    }

    private static void Check(ProcessRule[] rules, HostAndPort? address)
    {
        if (address is { } used && Array.Find(rules, rule => rule.Matches(used)) is { IsRefusal: true } rule && !used.IsClosed())
        {
            Console.Error.WriteLine($"FATAL: {rule.Message.Replace(ProcessRule.UsedAddress, $"{used}", StringComparison.Ordinal)}");
            Environment.Exit(ConfigurationError);
        }
    }
}
