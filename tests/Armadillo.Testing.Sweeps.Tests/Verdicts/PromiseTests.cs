using Armadillo.Testing.Records;
using Armadillo.Testing.Sweeps.Verdicts;
using static Armadillo.Testing.Sweeps.Tests.Verdicts.Sample;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

/// <summary>Every difference between a run and the allowed results is either a finding, or is named in the summary.</summary>
[Slow]
public sealed class PromiseTests
{
    private static readonly string?[] _otherValues =
        [null, "", "0", "7", "other", "2000000001", "2041-05-05T05:05:05Z", "5d1c8e90-22b4-4c7a-8a3e-7be2c4d6f022", "*"];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Each_change_of_an_accepted_result_is_a_finding_or_is_named_in_the_summary(int actionCount)
    {
        var specification = actionCount == 1
            ? Specification.Of(run => Create(run, [201]))
            : Specification.OfCopies(run => Create(run, [201, null]), run => Create(run, [201, 409]));
        var accepted = Create(3, actionCount == 1 ? [201] : [409, 201]);
        var masked = specification.Summarize(accepted).Masked;
        var allowed = specification.Allowed;
        var (count, silent) = (0, new List<string>());

        foreach (var (description, field, changed) in ListChanges(accepted))
        {
            count++;
            if (!masked.Contains(field) && new Judge(allowed, specification.Rules).Decide(changed).IsExact)
            {
                silent.Add(description);
            }
        }

        Assert.True(specification.Judge(accepted).IsExact);
        Assert.Empty(silent);
        Assert.InRange(count, 300, int.MaxValue);
        Assert.Equal(
            [
                "broker.id", "lines.order_id", "orders.at", "orders.id", "orders.token", "partner.idempotency key", "partner.order",
                "partner.request", "response.Location", "response.id", "stats.took",
            ],
            masked);
    }

    private static RunResult Create(int run, int?[] statuses)
    {
        var (key, token, now) = (30_001_237 + (10_000 * run), Guid.NewGuid(), Noon.AddMinutes(run));
        ResultRow[] rows =
        [
            Added(Table("orders", "id"), $"'id': {key}, 'token': '{token}', 'at': '{now:O}', 'seat_id': 1, 'due': '2040-01-01T00:00:00'"),
            Added("lines", $"'order_id': {key}, 'items': [{{ 'name': 'tea', 'cents': 250 }}], 'note': null"),
            Added("stats", $"'took': {50 - run}, 'name': 'checkout'"),
            Added("qrtz_triggers", "'job': 'remind'"),
            .. Changed("accounts", "'id': 1, 'cents': 2000000000", "'id': 1, 'cents': 1999999750"),
            .. Changed("passes", "'id': 1, 'until': '2040-01-01T00:00:00Z'", "'id': 1, 'until': '2040-01-31T00:00:00Z'"),
            Removed(Keys("cart"), "'key': 'cart:1', 'value': 'tea'"),
        ];
        var outcomes = statuses.Select(status => status switch
        {
            null => null,
            201 => Told(201, $"{{ 'id': {key}, 'total': 250 }}", $"/orders/{key}") with { Headers = [new("Cache-Control", "no-store")] },
            _ => Told(409, "{ 'error': 'exists' }"),
        });
        return Run(rows, [.. outcomes]).At(now).With(
            Call("POST", "/charges?currency=eur", $"{{ 'order': {key}, 'cents': 250 }}", $"{token}") with
            {
                Headers = [new("Tenant", "a")],
            },
            Call("PUT", $"/index/{key}", "tea"),
            Message($"{{ 'id': '{token}', 'type': 'placed' }}"),
            Command("DEL", "cart")) with
        {
            KeyRanges = [key],
        };
    }

    private static IEnumerable<(string Description, string Field, RunResult Result)> ListChanges(RunResult result)
    {
        foreach (var (index, row) in result.Rows.Index())
        {
            RunResult Replace(params ResultRow[] rows) =>
                result with { Rows = [.. result.Rows.Take(index), .. rows, .. result.Rows.Skip(index + 1)] };

            yield return ($"{row.Subject} is missing", "", Replace());
            yield return ($"{row.Subject} is doubled", "", Replace(row, row));
            yield return ($"{row.Subject} is on another server", "", Replace(row with { Server = "other" }));
            foreach (var (description, field, changed) in ListChanges(row))
            {
                yield return (description, field, Replace(changed));
            }
        }

        yield return ("the calls are reversed", "", result with { Rows = [.. result.Rows.Reverse()] });
        foreach (var (index, response) in result.Responses.Index())
        {
            foreach (var (description, field, changed) in ListChanges(response!))
            {
                var responses = result.Responses.Select((row, at) => at == index ? changed : row);
                yield return (description, field, result with { Responses = [.. responses] });
            }
        }
    }

    private static IEnumerable<(string Description, string Field, ResultRow Row)> ListChanges(ResultRow row)
    {
        yield return ($"{row.Subject} has a further field", "", row with { Fields = [.. row.Fields, new Field("extra", "1")] });
        var withHeader = row.Kind < RowKind.Sent ? row with { Fields = [] } : row with { Headers = [new("x", "1")] };
        yield return ($"{row.Subject} has a further header", "", withHeader);
        foreach (var field in row.Fields)
        {
            var name = $"{row.Table.Name}.{field.Column}";
            yield return ($"{name} is missing", "", row with { Fields = [.. row.Fields.Where(other => other != field)] });
            foreach (var value in _otherValues.Append($"{field.Value}1").Where(value => value != field.Value))
            {
                var fields = row.Fields.Select(other => other == field ? field with { Value = value } : other);
                yield return ($"{name} is {value}", name, row with { Fields = [.. fields] });
            }
        }
    }
}
