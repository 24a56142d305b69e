using Armadillo.Testing.Links;

namespace Armadillo.Testing.Sweeps;

/// <summary>What a race sweep knows about the connections that it cannot read. It lives on the loop of the links.</summary>
/// <remarks>
/// <para>
/// The traffic is divided into turns: a turn is everything that the client sends until the server responds. Each turn is one step of a
/// race, and one point of the other sweeps.
/// </para>
/// <para>
/// A turn that has the size of a routine poll is not held in a race. It becomes a point only if it follows another turn of the action on
/// the same connection.
/// </para>
/// <para>A message broker also sends without being asked, so a race sweep tests its traffic only in the free runs.</para>
/// <para>If the action opens a connection in every run, the turns of the handshake become points too.</para>
/// <para>The sweep is slower. Most points take two runs, and it takes a second to notice that a step is waiting for a lock.</para>
/// </remarks>
internal sealed class UnreadableConnections
{
    /// <summary>The turns after which a client has closed its connection without waiting for a response.</summary>
    private readonly HashSet<RequestPattern> _farewells = [];

    private readonly Dictionary<string, string> _remedies = [];

    public bool IsFarewell(RequestPattern pattern) => _farewells.Contains(pattern);

    public void AddFarewell(RequestPattern pattern) => _farewells.Add(pattern);

    /// <summary>Notes a connection that is ordered by turns.</summary>
    public void AddOrdered(string server, ConnectionTap connection) => _remedies.TryAdd(server, GetRemedy(connection));

    /// <summary>Says what a race sweep has not covered on a server with such connections.</summary>
    /// <param name="server">The server.</param>
    /// <param name="reason">Why its connections cannot be read.</param>
    public string Describe(string server, string reason) => _remedies.TryGetValue(server, out var remedy)
        ? $"the statements to {server}, because {reason}. Its steps have no text: each is a turn, "
            + $"which is what a client sends until the server responds.{remedy}"
        : $"the order of the requests to {server}, because {reason}";

    private static string GetRemedy(ConnectionTap connection)
    {
        const string Start = " To make the traffic readable, ";
        if (connection.Target.Protocol is null)
        {
            return $"{Start}set the server's Protocol if a kit has it, and turn off TLS in the client.";
        }

        return connection.UnreadableReason switch
        {
            "it uses TLS" => $"{Start}turn off TLS in the client, for example with the SSL Mode of its connection string.",
            "it uses GSS encryption" => $"{Start}turn off GSS encryption in the client.",
            "it uses compression" => $"{Start}turn off compression in the client.",
            _ => "",
        };
    }
}
