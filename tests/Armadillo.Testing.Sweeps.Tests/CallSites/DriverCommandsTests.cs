using System.Diagnostics;
using Armadillo.Testing.CallSites;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Tests.CallSites;

/// <summary>A driver of their own lets these tests choose the numbers of the connections.</summary>
public sealed class DriverCommandsTests : IDisposable
{
    private const int SweptPort = 1;
    private const int OtherPort = 2;
    private const int Session = 7;

    private readonly ActivitySource _source = new($"driver {Guid.NewGuid()}");
    private readonly SiteSource _sites = new(findsLines: true);

    public void Dispose()
    {
        _source.Dispose();
        _sites.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_connection_with_the_same_number_to_another_server_is_not_taken_for_the_swept_one(bool needsActivity)
    {
        using var commands = Listen((_, _) => needsActivity);

        var (line, swept) = (SentLines.Label(), _source.StartActivity(ActivityKind.Client, tags: GetTags(SweptPort)));
        using var other = _source.StartActivity(ActivityKind.Client, tags: GetTags(OtherPort));

        Assert.Equal(line, Assert.Single(commands.Claim(new DriverConnection(SweptPort, Session), isCommand: true)).Site?.Label);
        swept?.Dispose();
        Assert.Empty(commands.Claim(new DriverConnection(SweptPort, Session), isCommand: true));
    }

    [Fact]
    public void A_failure_of_the_listener_does_not_reach_the_application()
    {
        using var commands = Listen((_, _) => throw new InvalidOperationException());

        Assert.Null(_source.StartActivity());
    }

    [Fact]
    public void No_listener_remains()
    {
        Listen(needsActivity: null).Dispose();

        Assert.False(_source.HasListeners());
    }

    private static KeyValuePair<string, object?>[] GetTags(int port) => [new("port", port), new("session", Session)];

    private DriverCommands Listen(Func<string, IEnumerable<KeyValuePair<string, object?>>, bool>? needsActivity) => new(
        _sites,
        [new DriverTracing { SourceName = _source.Name, PortTags = ["port"], SessionIdTags = ["session"], NeedsActivity = needsActivity }],
        new HashSet<int> { SweptPort });
}
