using System.Globalization;
using System.Text;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Tests;

/// <summary>Which calls and messages count as housekeeping. A call is written as its query, a header and its body, with bars.</summary>
public sealed class IdleCallTests
{
    private const string Letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

    private static readonly ProtocolResponse _ok = new("200") { HasEffect = true };

    [Theory]
    [InlineData("|X-Amz-Target: AmazonSQS.ReceiveMessage|{}", "|X-Amz-Target: AmazonSQS.SendMessage|{}")]
    [InlineData("|X-Amz-Target: DynamoDB_20120810.GetItem|{}", "|X-Amz-Target: DynamoDB_20120810.PutItem|{}")]
    [InlineData("|X-Sender: poller|", "|X-Sender: checkout|")]
    [InlineData("||", "|Idempotency-Key: 17|")]
    [InlineData("""||{"QueueUrl":"sales"}""", """||{"QueueUrl":"sales","MessageBody":"17"}""")]
    [InlineData("""||{"id":1,"method":"jobs.list","params":[]}""", """||{"id":2,"method":"jobs.add","params":[]}""")]
    [InlineData("""||[{"call":{"name":"ping"}}]""", """||[{"call":{"name":"shipping"}}]""")]
    [InlineData("""||{"query":"{ jobs { id } }"}""", """||{"query":"mutation { add { jobs { id } } }"}""")]
    [InlineData("||Action=ReceiveMessage&Version=2012-11-05", "||Action=PurgeQueue&Version=2012-11-05")]
    [InlineData("?Action=ReceiveMessage||", "?Action=PurgeQueue||")]
    [InlineData("?queue=sales||", "?queue=sales&delete||")]
    [InlineData("||<call><name>poll</name></call>", "||<call><name>charge</name></call>")]
    [InlineData("||", "||shipped")]
    public void Another_call_to_the_path_of_a_poll_is_no_housekeeping(string poll, string call)
    {
        foreach (var sampleCount in new[] { 1, 5 })
        {
            var housekeeping = Learn(Enumerable.Repeat(poll, sampleCount));

            Assert.True(housekeeping.Contains(Call(poll), _ok));
            Assert.False(housekeeping.Resembles(Call(call)));
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(10)]
    [Slow]
    public void A_poll_stays_housekeeping_when_its_random_parts_change(int sampleCount)
    {
        for (var seed = 0; seed < Matrix.Choose(usual: 60, inMatrix: 300); seed++)
        {
            var random = new Random(seed);
            var housekeeping = Learn(Enumerable.Range(0, sampleCount).Select(_ => CreateCall(random, "poll")));

            Assert.True(housekeeping.Contains(Call(CreateCall(random, "poll")), _ok), $"seed {seed}");
            Assert.False(housekeeping.Resembles(Call(CreateCall(random, "send"))), $"seed {seed}");
        }
    }

    [Theory]
    [InlineData("?queue=sales||", "?queue=sales&cursor=next||")]
    [InlineData("""||{"acks":[],"busy":false}""", """||{"acks":[1,2],"busy":true,"NextToken":"more"}""")]
    [InlineData("||", "|If-None-Match: first|")]
    [InlineData("|Cookie: affinity=blue|", "|Cookie: affinity=green|")]
    [InlineData("""||{"broken":"\ud800"}""", """||{"broken":"\ud800"}""")]
    public void A_poll_stays_housekeeping_when_it_has_made_progress(string first, string later) =>
        Assert.True(Learn([first, first]).Contains(Call(later), _ok));

    [Theory]
    [InlineData("method", 1)]
    [InlineData("queue", 2)]
    public void Several_polls_of_one_path_are_known_one_by_one(string field, int sampleCount)
    {
        string[] polls = [$"||{field}=renew", $"||{field}=receive", "||status=alive"];

        var housekeeping = Learn(polls.SelectMany(poll => Enumerable.Repeat(poll, sampleCount)));

        Assert.All(polls, poll => Assert.True(housekeeping.Contains(Call(poll), _ok)));
        Assert.False(housekeeping.Resembles(Call($"||{field}=send")));
    }

    [Fact]
    public void A_field_with_a_new_word_in_each_sample_may_have_any()
    {
        var housekeeping = Learn(["||do=poll&color=green", "||do=poll&color=yellow"]);

        Assert.True(housekeeping.Resembles(Call("||do=poll&color=purple")));
        Assert.False(housekeeping.Resembles(Call("||do=send&color=green")));
    }

    [Fact]
    public void A_message_on_the_exchange_of_a_heartbeat_is_told_by_its_body_or_its_properties()
    {
        var housekeeping = new Housekeeping();
        housekeeping.Learn(Publish("Heartbeat", "\0\0kxyz", "alive at 17"), response: null);

        Assert.True(housekeeping.Contains(Publish("Heartbeat", "\0\0k\u00e9a7", "alive at 18"), response: null));
        Assert.False(housekeeping.Resembles(Publish("Heartbeat", "", "order 18")));
        Assert.False(housekeeping.Resembles(Publish("OrderPaid", "", "alive at 18")));
    }

    [Fact]
    public void A_poll_whose_content_was_not_kept_is_known_by_its_pattern()
    {
        var early = Describe(new ProtocolRequest(RequestKind.Write, "POST /") { Content = "/\n" });
        var housekeeping = new Housekeeping();
        housekeeping.Learn(early, _ok);

        Assert.True(housekeeping.Contains(Call("||do=poll"), _ok));
        Assert.True(Learn(["||do=poll"]).Contains(early, _ok));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_recording_holds_the_call_of_an_action_after_and_during_a_poll_of_its_path(bool hasPollEnded)
    {
        var poll = Call("||do=poll") with { IsSwept = true };
        var call = Call("||do=send") with { Id = 2, Connection = 2, IsSwept = true };
        var setting = new EffectSetting(new SweepTiming(), Learn(["||do=poll"]), "web", IsCrash: true);
        var scheduler = new RecordingScheduler(setting, [new EffectId("partner", call.Pattern.Name, 1)]);
        scheduler.Handle(new SweepEvent.RunStarted());
        scheduler.Handle(new SweepEvent.RequestArrived(poll));
        if (hasPollEnded)
        {
            scheduler.Handle(new SweepEvent.ResponseArrived(poll, _ok));
        }

        var commands = scheduler.Handle(new SweepEvent.RequestArrived(call));

        Assert.Contains(new SweepCommand.Hold(call.Id), commands);
    }

    [Fact]
    public void Event_logs_lack_the_content_of_a_call()
    {
        var request = Call("?key=hunter|X-Key: hunter|hunter");
        var log = new RunLog(new Housekeeping());
        log.Add(new SweepEvent.RequestArrived(request), []);

        var text = log.FormatEvents();

        Assert.DoesNotContain("hunter", $"{text} {request}", StringComparison.Ordinal);
        Assert.Equal(request.Pattern, Assert.IsType<SweepEvent.RequestArrived>(Assert.Single(RunLog.ParseEvents(text))).Request.Pattern);
    }

    private static string CreateCall(Random random, string operation)
    {
        var bytes = new byte[16];
        random.NextBytes(bytes);
        var time = DateTime.UnixEpoch.AddSeconds(random.Next());
        var body = $$"""
            {"do":"{{operation}}","worker":"worker-{{new Guid(bytes)}}","count":{{random.Next()}},"at":"{{time:O}}",
            "proof":"{{Convert.ToBase64String(bytes)}}","nonce":"{{random.GetString(Letters.AsSpan(0, 26), 8)}}",
            "run":"{{random.GetString(Letters, 20)}}","seen":{"{{new Guid(bytes)}}":"{{random.GetHexString(4)}}"} }
            """;
        return $"?_={random.Next()}|X-Sent: {time.ToString("R", CultureInfo.InvariantCulture)}|{body}";
    }

    private static Housekeeping Learn(IEnumerable<string> calls)
    {
        var housekeeping = new Housekeeping();
        foreach (var call in calls)
        {
            housekeeping.Learn(Call(call), _ok);
        }

        return housekeeping;
    }

    private static WireRequest Call(string call)
    {
        var parts = call.Split('|');
        var header = parts[1].Length == 0 ? "" : $"{parts[1]}\r\n";
        ReadOnlySpan<byte> bytes = Encoding.ASCII.GetBytes(
            $"POST /{parts[0]} HTTP/1.1\r\nHost: stub\r\n{header}Content-Length: {parts[2].Length}\r\n\r\n{parts[2]}");
        return Describe(new HttpReader().ReadRequest(ref bytes)!);
    }

    private static WireRequest Publish(string type, string time, string body) =>
        Describe(new ProtocolRequest(RequestKind.Write, "publish events")
        {
            HasResponse = false,
            Content = body,
            Headers = [KeyValuePair.Create("properties", $"\0`{time}\t{type}")],
        });

    private static WireRequest Describe(ProtocolRequest request) =>
        new(1, 1, new RequestPattern("partner", request.Name, request.Pattern), request.Kind)
        {
            MayHaveEffect = true,
            HasResponse = request.HasResponse,
            Content = CallContent.Of(request),
        };
}
