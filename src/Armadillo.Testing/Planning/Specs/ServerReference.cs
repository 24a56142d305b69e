using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Specs;

/// <summary>What a server wants to know about another one or about itself, as in <c>{db:connectionString}</c>.</summary>
/// <param name="Server">Name of the instance, or <c>self</c>.</param>
/// <param name="Value">Name of a value in its <see cref="InstanceAllocation.Access"/>, or of one of its addresses.</param>
internal sealed partial record ServerReference(string Server, string Value)
{
    private const string Self = "self";

    /// <summary>Whether <see cref="Server"/> is a role, and the reference means each of its instances.</summary>
    public bool IsToRole { get; init; }

    /// <summary>Whether the value is known before the server is planned.</summary>
    public bool IsAddress => ServerAddresses.IsAddress(Value);

    /// <summary>Whether the value leads to the server's pooler, if it has one.</summary>
    public bool IsPooled => IsAddress || Value.Equals("connectionString", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether it means the server in whose spec it is, unless a server has this name.</summary>
    public bool IsToSelf => !IsToRole && Server.Equals(Self, StringComparison.OrdinalIgnoreCase) && (IsAddress || IsCertain);

    /// <summary>Text that only looks like a reference, for example the format of a log, must have names of another kind.</summary>
    private bool IsCertain => SimpleName().IsMatch(Server) && (IsAddress || !Value.Contains('.', StringComparison.Ordinal));

    /// <summary>Returns the name of the server that it means, whatever its letter case; null when there is none.</summary>
    /// <exception cref="SpecException">It fits several servers equally well.</exception>
    public string? FindServer(IEnumerable<string> names)
    {
        var candidates = names.Where(name => name.Equals(Server, StringComparison.OrdinalIgnoreCase)).ToList();
        if (candidates.Count > 1 && !candidates.Contains(Server))
        {
            throw new SpecException(
                $"{{{Server}:{Value}}}", [$"It may mean {string.Join(" or ", candidates)}. Use the letter case of one of these names."]);
        }

        return candidates.Count > 1 ? Server : candidates.FirstOrDefault();
    }

    /// <summary>
    /// Whether a reference that names no server is a mistake. Otherwise it is text that only looks like one, such as the log format
    /// <c>{Timestamp:HH}</c>.
    /// </summary>
    /// <param name="names">The names of the servers.</param>
    public bool IsMistake(IReadOnlyCollection<string> names) => IsCertain
        || (IsAddress && (Server.StartsWith("each ", StringComparison.Ordinal) || names.Any(IsSimilar)))
        || ((IsAddress || Number().IsMatch(Server)) && names.Any(name => Number().IsMatch(name) && HasSameStem(name)));

    /// <summary>Returns the value; the text of the placeholder when it is none.</summary>
    /// <param name="self">The instance whose spec contains the reference.</param>
    /// <param name="instances">All instances.</param>
    /// <exception cref="SpecException">The server does not offer such a value.</exception>
    public string Resolve(InstanceAllocation self, IReadOnlyList<InstanceAllocation> instances)
    {
        var names = instances.Select(instance => instance.Name).ToList();
        var name = FindServer(names);
        if ((instances.FirstOrDefault(instance => instance.Name == name) ?? (IsToSelf ? self : null)) is { } server)
        {
            // A job, such as a migration, connects directly.
            return self.RunsToCompletion ? Resolve(server) : ResolveForApplication(server, instances);
        }

        return IsMistake(names)
            ? throw new SpecException(ToString(), [$"No server is named '{Server}'. There are: {string.Join(", ", names)}."])
            : ToString();
    }

    /// <summary>Returns the value of a server, or of the pooler in front of it.</summary>
    /// <inheritdoc cref="Resolve(InstanceAllocation)"/>
    public string ResolveForApplication(InstanceAllocation server, IReadOnlyList<InstanceAllocation> instances) =>
        Resolve(instances.FirstOrDefault(other => IsPooled && other.PoolerOf == server.Name) ?? server);

    /// <summary>Returns the value of a server.</summary>
    /// <exception cref="SpecException">The server does not offer such a value.</exception>
    public string Resolve(InstanceAllocation server)
    {
        if ((server.Access.GetValueOrDefault(Value) ?? ServerAddresses.Find(server, Value)) is { } value)
        {
            return value;
        }

        var offered = server.Access.Keys.Union(ServerAddresses.GetNames([.. server.Ports.Select(port => port.Key)])).ToList();
        var known = offered.Count > 0 ? $"It offers: {string.Join(", ", offered)}." : "It has no port; {port} in its spec gives it one.";
        throw new SpecException(ToString(), [$"'{server.Name}' offers no '{Value}'. {known}"]);
    }

    /// <summary>Returns the placeholder.</summary>
    public override string ToString() => IsToRole ? $"{{each {Server}:{{{Value}}}}}" : $"{{{Server}:{Value}}}";

    private bool HasSameStem(string name) =>
        Number().Replace(name, "").Equals(Number().Replace(Server, ""), StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether the names differ by one character, or by two that are swapped. Short names are all alike in that way.</summary>
    private bool IsSimilar(string name)
    {
        var (one, other) = (name.ToUpperInvariant(), Server.ToUpperInvariant());
        var start = one.AsSpan().CommonPrefixLength(other);
        var end = one[start..].Reverse().Zip(other[start..].Reverse()).TakeWhile(pair => pair.First == pair.Second).Count();
        (one, other) = (one[start..^end], other[start..^end]);
        return name.Length > 3 && ((one.Length <= 1 && other.Length <= 1) || (one.Length == 2 && one.Reverse().SequenceEqual(other)));
    }

    [GeneratedRegex("^[a-z]+$", RegexOptions.CultureInvariant)]
    private static partial Regex SimpleName();

    [GeneratedRegex("-[0-9]+$", RegexOptions.CultureInvariant)]
    private static partial Regex Number();
}
