using System.Globalization;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Tests.Effects;

/// <summary>A request is written as the letter of its connection and its size. A capital letter is a new connection.</summary>
public sealed class RequestMatcherTests
{
    private static readonly RequestPattern _pattern = new("db", "request", "request");

    [Theory]
    [InlineData("a10 a20 a30", "b10 b20 b30", "1 2 3")]
    [InlineData("a10 a10", "a10 a10 a10", "1 2 -")]
    [InlineData("a10 a20", "B10 B20 B10 B20", "- - - -")]
    [InlineData("A5 A7 A10", "a10", "-")]
    [InlineData("A5 A7 A10", "B12 B10", "1+2 3")]
    [InlineData("A12 A10", "B5 B7 B10", "- 1 2")]
    [InlineData("a10 a20", "b5 a10 a20", "- 1 2")]
    [InlineData("a10 b20 a30", "c20 d10 d30", "2 1 3")]
    [InlineData("a10 a20 a30", "a10 a21 a30", "1 - 3")]
    public void A_request_is_recognized_only_in_its_place_and_with_its_size(string recorded, string sent, string expected) =>
        Assert.Equal(expected, Match(new RequestMatcher(Record(recorded), new HashSet<EffectId>()), sent));

    [Theory]
    [InlineData("a10 a21 a30", "1 2 3")]
    [InlineData("a10 a21", "1 - 3")]
    [InlineData("a10 a21 a30 a40", "1 - 3")]
    public void Another_size_is_accepted_after_a_run_with_exactly_the_recorded_requests(string rehearsal, string expected)
    {
        var effects = Record("a10 a20 a30");
        var first = new RequestMatcher(effects, new HashSet<EffectId>());
        Match(first, rehearsal);

        Assert.Equal(expected, Match(new RequestMatcher(effects, first.ListVariableSizes().ToHashSet()), "a10 a22 a30"));
    }

    [Fact]
    public void A_request_with_the_size_of_a_poll_is_recorded_only_if_it_follows_one_of_the_action()
    {
        var requests = Parse("b6 a10 b6 a6 a6");
        var housekeeping = new Housekeeping();
        housekeeping.Learn(requests[0], response: null);
        var scheduler = new RecordingScheduler(new EffectSetting(new SweepTiming(), housekeeping, Application: null, IsCrash: false), []);
        scheduler.Handle(new SweepEvent.RunStarted());

        requests[..^1].ForEach(Send);
        scheduler.Handle(new SweepEvent.ActionEnded(0));
        Send(requests[^1]);

        Assert.Equal([10, 6], scheduler.ListEffects().Select(effect => effect.Outline!.Size));
        Assert.Equal(["db"], scheduler.PolledServers);

        void Send(WireRequest request)
        {
            scheduler.Handle(new SweepEvent.RequestArrived(request));
            scheduler.Handle(new SweepEvent.RequestDelivered(request));
        }
    }

    private static string Match(RequestMatcher matcher, string sent) => string.Join(' ', Parse(sent)
        .Select(request => matcher.Match(request) is [_, ..] ids ? string.Join('+', ids.Select(id => id.Number)) : "-"));

    private static List<RecordedEffect> Record(string requests) => Parse(requests)
        .ConvertAll(request => new RecordedEffect(new EffectId("db", "request", request.Id), _pattern)
        {
            Outline = RequestOutline.Of(request),
        });

    private static List<WireRequest> Parse(string requests) =>
    [
        .. requests.Split(' ').Select((word, index) =>
            new WireRequest(index + 1, word[0], _pattern with { Pattern = word[1..] }, RequestKind.Write)
            {
                Size = int.Parse(word[1..], CultureInfo.InvariantCulture),
                IsOnNewConnection = char.IsUpper(word[0]),
                IsUnreadable = true,
                IsSwept = true,
                MayHaveEffect = true,
                HasResponse = false,
            }),
    ];
}
