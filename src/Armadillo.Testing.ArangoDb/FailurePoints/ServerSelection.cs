namespace Armadillo.Testing.ArangoDb;

/// <summary>Selects servers of a topology. A server or a role converts to a selection.</summary>
public sealed class ServerSelection
{
    private readonly Func<IReadOnlyList<ArangoServer>, IEnumerable<ArangoServer>> _select;

    private ServerSelection(string description, Func<IReadOnlyList<ArangoServer>, IEnumerable<ArangoServer>> select)
    {
        Description = description;
        _select = select;
    }

    /// <summary>All running servers.</summary>
    public static ServerSelection Running { get; } = new("all that run", static all => all.Where(s => s.State == InstanceState.Running));

    /// <summary>The selection in words.</summary>
    public string Description { get; }

    /// <summary>All servers with one of these roles.</summary>
    public static ServerSelection WithRole(params IReadOnlyList<ArangoRole> roles) =>
        new($"those with the role {string.Join(" or ", roles)}", all => all.Where(s => roles.Contains(s.Role)));

    /// <summary>The servers with these names, for example <c>dbserver-1</c>, or ids, for example <c>PRMR-…</c>.</summary>
    public static ServerSelection Named(params IReadOnlyList<string> names) =>
        new($"those named {string.Join(" or ", names)}", all => all.Where(s => names.Contains(s.Name) || (s.Id is { } id && names.Contains(id))));

    /// <summary>The servers that match a predicate.</summary>
    /// <param name="description">The selection in words, for messages.</param>
    /// <param name="predicate">Selects a server.</param>
    public static ServerSelection Where(string description, Func<ArangoServer, bool> predicate) => new(description, all => all.Where(predicate));

    /// <summary>Selects the given servers.</summary>
    public static ServerSelection Of(params IReadOnlyList<ArangoServer> servers) =>
        new(servers.Count == 0 ? "an empty list" : string.Join(", ", servers.Select(s => s.Name)), _ => servers);

    /// <summary>Converts a server to a selection of that server.</summary>
    public static implicit operator ServerSelection(ArangoServer server) => Of(server);

    /// <summary>Converts a role to a selection of all servers with that role.</summary>
    public static implicit operator ServerSelection(ArangoRole role) => WithRole(role);

    /// <inheritdoc/>
    public override string ToString() => Description;

    /// <exception cref="ArgumentException">Nothing is selected; the message lists the candidates.</exception>
    internal IReadOnlyList<ArangoServer> SelectFrom(IReadOnlyList<ArangoServer> candidates)
    {
        var selected = _select(candidates).ToList();
        if (selected.Count == 0)
        {
            throw new ArgumentException($"No server matches the selection '{Description}'. The servers are: {string.Join(", ", candidates.Select(s => $"{s.Name} ({s.Role}, {s.State})"))}.");
        }

        return selected.Find(s => !candidates.Contains(s)) is { } foreignServer
            ? throw new ArgumentException($"{foreignServer.Name} belongs to another topology. The servers of this one are: {string.Join(", ", candidates.Select(s => s.Name))}.")
            : selected;
    }
}
