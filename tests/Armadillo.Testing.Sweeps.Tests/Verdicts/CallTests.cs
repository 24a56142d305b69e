using System.Globalization;
using System.Text;
using Armadillo.Testing.Sweeps.Verdicts;
using static Armadillo.Testing.Sweeps.Tests.Verdicts.Sample;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

/// <summary>The headers and repetitions of calls, and what a test can say about them.</summary>
public sealed class CallTests
{
    private const string Wrong = "WrongData";

    private static readonly ResultRow _order = Added("orders", "'item': 'tea'");

    [Fact]
    public void A_key_from_the_clock_is_not_the_same_key_and_gets_no_advice()
    {
        static LoggedRequest Charge(int milliseconds) =>
            Call("POST", "/charges", key: $"order-7-{Noon.ToUnixTimeMilliseconds() - milliseconds}");
        var specification = Specification.Of(run => Run([]).With(Charge(run)));

        var message = specification.Describe(Run([]).With(Charge(9), Charge(4)));

        Assert.Equal("IdempotencyKey", specification.Decide(Run([]).With(Charge(9), Charge(9))));
        Assert.EndsWith("POST /charges to partner was sent again with another idempotency key.", message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_message_with_a_new_id_is_no_copy_and_a_copy_names_its_other_headers()
    {
        static LoggedRequest Publish(Guid id, int span) =>
            Message("tea") with { Headers = [new("properties.message-id", $"{id}"), new("properties.headers.span", $"{span}")] };
        var specification = Specification.Of(_ => Run([]).With(Publish(Guid.NewGuid(), 1)));
        var id = Guid.NewGuid();

        Assert.Equal(Wrong, specification.Decide(Run([]).With(Publish(id, 1), Publish(Guid.NewGuid(), 1))));
        Assert.Contains(
            "was sent again, with another value in the header properties.headers.span;",
            Assert.Single(specification.Summarize(Run([]).With(Publish(id, 1), Publish(id, 2))).Accepted),
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_retry_may_have_a_new_multipart_boundary_and_one_with_a_new_time_gets_advice()
    {
        static LoggedRequest Upload(int second)
        {
            var boundary = Guid.NewGuid();
            return Call("POST", "/files", $"--{boundary}\r\n\r\n{Noon.AddSeconds(-second):O}\r\n--{boundary}--", key: "k1") with
            {
                Headers = [new("Content-Type", $"multipart/form-data; boundary=\"{boundary}\"")],
            };
        }

        var specification = Specification.Of(run => Run([]).With(Upload(run)));

        Assert.Equal("IdempotencyKey", specification.Decide(Run([]).With(Upload(3), Upload(3))));
        Assert.Contains("SafeToRepeat", specification.Describe(Run([]).With(Upload(3), Upload(4))), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("client_secret=Zebra%2FHunter+horse%26Stable99&nonce={0}", false)]
    [InlineData("{{\"password\":\"Zebra Hunter Stable99\",\"id\":\"{0}\"}}", true)]
    public void Decoding_does_not_uncover_a_secret(string format, bool isBase64)
    {
        LoggedRequest Send()
        {
            var body = string.Format(CultureInfo.InvariantCulture, format, Guid.NewGuid());
            return Call("POST", "/token", isBase64 ? Convert.ToBase64String(Encoding.UTF8.GetBytes(body)) : body);
        }

        var message = Specification.Of(_ => Run([]).With(Send())).Describe(Run([]).With(Send(), Send()));

        Assert.Contains("POST /token", message, StringComparison.Ordinal);
        Assert.DoesNotMatch("Zebra|Stable99", message);
    }

    [Theory]
    [InlineData("checkout-1", "IdempotencyKey")]
    [InlineData("checkout-2", Wrong)]
    public void A_double_click_may_send_a_call_twice_with_one_key(string secondKey, string verdict)
    {
        var charge = Call("POST", "/charges", key: "checkout-1");
        var specification =
            Specification.OfCopies(_ => Run([], Told(200), null).With(charge), _ => Run([], Told(200), Told(200)).With(charge));

        Assert.Equal(verdict, specification.Decide(Run([], Told(200), Told(200)).With(charge, Call("POST", "/charges", key: secondKey))));
    }

    [Fact]
    public void The_advice_names_the_header_that_may_be_a_key_and_following_it_keeps_the_bug_a_finding()
    {
        var rules = new VerdictRules { IdempotencyHeaders = ["x-operation"] };
        RunResult Create(VerdictRules declared, params Guid[] keys)
        {
            var run = Run([]).With([.. keys.Select(key => Call("POST", "/captures") with { Headers = [new("X-Operation", $"{key}")] })]);
            return run with { Rows = [.. run.Rows.Select(new CallRules(declared).WithIdempotencyKey)] };
        }

        var (plain, key) = (new VerdictRules(), Guid.NewGuid());
        var advised = Specification.Of(_ => Create(rules, Guid.NewGuid()), rules);

        Assert.Contains(
            "new SweepOptions { IdempotencyHeaders = [\"x-operation\"] }",
            Specification.Of(_ => Create(plain, Guid.NewGuid())).Describe(Create(plain, key, key)),
            StringComparison.Ordinal);
        Assert.Equal("IdempotencyKey", advised.Decide(Create(rules, key, key)));
        Assert.Equal(Wrong, advised.Decide(Create(rules, key, Guid.NewGuid())));
    }

    [Fact]
    public void A_call_that_is_declared_safe_may_be_repeated_but_not_missing_changed_or_alone()
    {
        static LoggedRequest Quote(int cents = 5) => Call("POST", "/tax/calculate", $"{{ 'cents': {cents}, 'id': '{Guid.NewGuid()}' }}");
        var rules = new VerdictRules { SafeToRepeat = ["POST /tax/calculate", "/other"] };
        var specification = Specification.Of(_ => Run([_order]).With(Quote()), rules);
        var repeated = Run([_order]).With(Quote(), Quote());

        Assert.Contains(
            "new SweepOptions { SafeToRepeat = [\"POST /tax/calculate\"] }",
            Specification.Of(_ => Run([_order]).With(Quote())).Describe(repeated),
            StringComparison.Ordinal);
        Assert.Equal("SafeCall", specification.Decide(repeated));
        Assert.Equal(Wrong, specification.Decide(Run([_order])));
        Assert.Equal(Wrong, specification.Decide(Run([_order]).With(Quote(), Quote(cents: 6))));
        Assert.Equal(Wrong, specification.Decide(Run([], Told(500)).With(Quote(), Quote())));
        Assert.Contains("Declared, but never sent: /other.", $"{specification.Summarize(repeated)}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("POST /tax/calculate", 0)]
    [InlineData("/tax/*", 0)]
    [InlineData("POST /tax/calculate to partner", 0)]
    [InlineData("*tax*", 1)]
    public void Ignore_takes_a_call_by_its_route(string pattern, int count) =>
        Assert.Equal(count, new IgnoreList([pattern]).Apply(Run([]).With(Call("POST", "/tax/calculate"))).Rows.Count);

    [Fact]
    public void A_GET_is_compared_so_that_it_is_named_only_where_it_differs()
    {
        var send = Call("GET", "/send?to=ann");
        var specification = Specification.Of(_ => Run([_order]).With(send));

        Assert.Equal(("equal", ""), (specification.Decide(Run([_order]).With(send)), specification.ListBlindSpots()));
        Assert.Equal("SafeCall", specification.Decide(Run([_order]).With(send, send)));
        Assert.Equal("SafeCall", specification.Decide(Run([_order]).With(Call("GET", "/send?to=bob"))));
        Assert.Equal(["orders"], specification.Summarize(Run([_order])).Compared);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_token_of_another_tenant_in_a_header_is_named(bool isWebToken)
    {
        RunResult Create(int secondOwner)
        {
            var tokens = Enumerable.Range(0, 2)
                .Select(tenant => isWebToken ? WebToken($"{{'sub':'t{tenant}','jti':'{Guid.NewGuid()}'}}", "c2ln") : $"{Guid.NewGuid():N}")
                .ToList();
            LoggedRequest Send(int tenant, int owner) =>
                Call("POST", "/invoices", $"tenant {tenant}") with { Headers = [new("Authorization", $"Bearer {tokens[owner]}")] };
            return Run([]).With(Send(0, 0), Send(1, secondOwner));
        }

        var specification = Specification.Of(_ => Create(secondOwner: 1));

        Assert.Equal(("equal", ""), (specification.Decide(Create(secondOwner: 1)), specification.ListBlindSpots()));
        Assert.Equal(
            ["Headers: POST /invoices to partner differs in the headers authorization"],
            specification.Summarize(Create(secondOwner: 0)).Accepted);
    }
}
