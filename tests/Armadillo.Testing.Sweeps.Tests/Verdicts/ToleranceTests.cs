using Armadillo.Testing.Records;
using Armadillo.Testing.Sweeps.Verdicts;
using static Armadillo.Testing.Sweeps.Tests.Verdicts.Sample;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

/// <summary>Each test has the difference that a tolerance accepts, beside the bug that it must not hide.</summary>
public sealed class ToleranceTests
{
    private const string Wrong = "WrongData";

    private static readonly ResultRow _order = Added("orders", "'item': 'tea'");

    [Fact]
    public void Each_name_has_one_tolerance()
    {
        var tolerances = typeof(Tolerance).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(Tolerance)) && !type.IsAbstract)
            .Select(type => (Tolerance)Activator.CreateInstance(type)!).ToList();

        Assert.Equal(Enum.GetValues<SweepTolerances>()[1..], tolerances.Select(tolerance => tolerance.Name).Order());
        Assert.Equal(tolerances.OfType<RowTolerance>().Count(), RowTolerance.All.Count);
    }

    [Theory]
    [InlineData("POST", "/charges", "{ 'cents': 5 }", null, Wrong)]
    [InlineData("PATCH", "/stock/tea", "", null, Wrong)]
    [InlineData("PUT", "/stock/tea", "", null, "IdempotentMethod")]
    [InlineData("DELETE", "/stock/tea", "", null, "IdempotentMethod")]
    [InlineData("POST", "/charges", "", "k1", "IdempotencyKey")]
    [InlineData("POST", "/charges", "{ 'payment': { 'idempotency_key': 'k1' } }", null, "IdempotencyKey")]
    [InlineData("POST", "/charges?a=1&idempotencyToken=k1", "", null, "IdempotencyKey")]
    [InlineData("POST", "/charges", "idempotency_key=k1", null, "IdempotencyKey")]
    [InlineData("POST", "/charges", "idempotency_key=&cents=5", null, Wrong)]
    [InlineData("POST", "/charges", "{ 'idempotencyKey': null }", null, Wrong)]
    [InlineData("POST", "/charges", "{ 'idempotencyKey': ' ' }", null, Wrong)]
    [InlineData("POST", "/charges", "{ 'idempotencyKey': {} }", null, Wrong)]
    [InlineData("POST", "/charges", "{ 'idempotencyKey': '00000000-0000-0000-0000-000000000000' }", null, Wrong)]
    [InlineData("POST", "/charges", "", "undefined", Wrong)]
    [InlineData("POST", "/charges", "{ 'idempotent': false, 'note': 'idempotency_key=k1' }", null, Wrong)]
    public void After_a_failure_a_call_may_have_a_copy_only_if_its_receiver_can_recognize_it(
        string method, string target, string body, string? key, string verdict)
    {
        var call = Call(method, target, body, key);

        Assert.Equal(verdict, Specification.Of(_ => Run([]).With(call)).Decide(Run([]).With(call, call)));
    }

    [Fact]
    public void A_copy_is_equal_without_masks()
    {
        static LoggedRequest Create(Guid id, int second, int took = 1) =>
            Message($"{{ 'id': '{id}', 'at': '{Noon.AddSeconds(second):O}', 'took': {took} }}");
        var specification = Specification.Of(run => Run([]).With(Create(Guid.NewGuid(), run, took: 9 - run)));
        var id = Guid.NewGuid();

        Assert.Equal("RepeatedMessage", specification.Decide(Run([]).With(Create(id, 3), Create(id, 3))));
        Assert.Contains(
            "publish orders to broker was sent again with another at.",
            specification.Describe(Run([]).With(Create(id, 3), Create(id, 4))),
            StringComparison.Ordinal);
        Assert.Equal(Wrong, specification.Decide(Run([]).With(Create(id, 3), Create(Guid.NewGuid(), 3))));
        Assert.Equal(Wrong, specification.Decide(Run([]).With(Create(id, 3), Create(id, 3, took: 2))));
    }

    [Fact]
    public void A_copy_does_not_replace_a_message_that_is_missing_and_is_not_accepted_in_a_race()
    {
        var message = Message("tea");
        var race = Specification.OfCopies(_ => Run([], Told(200), null).With(message), _ => Run([], Told(200), Told(200)).With(message));

        Assert.Equal(Wrong, Specification.Of(_ => Run([]).With(message, message, message)).Decide(Run([]).With(message, message)));
        Assert.Equal(Wrong, Specification.Of(_ => Run([]).With(message)).Decide(Run([]).With(message, Message("rice"), Message("rice"))));
        Assert.Equal(Wrong, race.Decide(Run([], Told(200), Told(200)).With(message, message)));
    }

    [Theory]
    [InlineData("/mails/{new}", true, "RelayedCall")]
    [InlineData("/mails/{new}", false, Wrong)]
    [InlineData("/mails/{old}", true, Wrong)]
    [InlineData("/orders/{new}/charges", true, Wrong)]
    public void A_call_of_a_background_job_may_have_a_copy_if_its_path_ends_in_a_new_id(string path, bool isLate, string verdict)
    {
        RunResult Create(int count)
        {
            var (old, fresh) = (Guid.NewGuid(), Guid.NewGuid());
            var target = path.Replace("{new}", $"{fresh}", StringComparison.Ordinal).Replace("{old}", $"{old}", StringComparison.Ordinal);
            var call = Call("POST", target) with { Timestamp = isLate ? ActionEnd + 1 : ActionEnd };
            return Run(Changed("outbox", $"'id': '{old}'", $"'id': '{old}', 'next': '{fresh}'"))
                .With([Message("late") with { Timestamp = ActionEnd + 1 }, .. Enumerable.Repeat(call, count)]);
        }

        Assert.Equal(verdict, Specification.Of(_ => Create(1)).Decide(Create(2)));
    }

    [Theory]
    [InlineData("DEL", "EvictedKey")]
    [InlineData("GET DEL", Wrong)]
    [InlineData("GETDEL", Wrong)]
    [InlineData("GET SELECT SET DEL", "EvictedKey")]
    [InlineData("GET SET DEL", Wrong)]
    [InlineData("GET SELECT DEL", Wrong)]
    [InlineData("GET SELECT UPDATE SET DEL", Wrong)]
    [InlineData("SET SELECT SET DEL", Wrong)]
    public void A_key_may_be_missing_only_if_the_controls_treat_it_as_a_cache_entry(string commands, string verdict)
    {
        var key = Removed(Keys("price"), "'key': 'price:1', 'value': 1");
        var requests = commands.Split(' ').Select(command => command switch
        {
            "SELECT" => Request(command),
            "UPDATE" => Request(command, "orders"),
            _ => Command(command, "price"),
        });
        var specification = Specification.Of(_ => Run([key, _order]).With([.. requests]));

        Assert.Equal(verdict, specification.Decide(Run([key], Told(500))));
        Assert.Equal(Wrong, specification.Decide(Run([_order], Told(500))));
        Assert.Equal(Wrong, specification.Decide(Run([key, Removed(Keys("price"), "'key': 'price:2', 'value': 1")], Told(500))));
        Assert.Equal(Wrong, specification.Decide(Run([key, Added(Keys("price"), "'key': 'price:1', 'value': 9"), _order])));
    }

    [Theory]
    [InlineData(false, "EvictedKey")]
    [InlineData(true, Wrong)]
    public void A_key_that_another_action_has_set_may_be_evicted_but_not_unlocked(bool readsFirst, string verdict)
    {
        var set = Added(Keys("lease"), "'key': 'lease:1', 'value': 'b'");
        LoggedRequest[] delete = readsFirst ? [Command("GET", "lease", 1), Command("DEL", "lease", 2)] : [Command("DEL", "lease", 2)];
        var write = Command("SET", "lease", 3);
        var specification = new Specification()
            .Add("AB", _ => Run([], Told(200), null).With(delete), _ => Run([set], Told(200), Told(201)).With([.. delete, write]))
            .Add("BA", _ => Run([set], null, Told(200)).With(write), _ => Run([_order], Told(200), Told(200)).With([write, .. delete]));

        Assert.Equal(verdict, specification.Decide(Run([], Told(200), Told(201))));
    }

    [Theory]
    [InlineData("job", "shop.hangfire.job", "JobRecords")]
    [InlineData("qrtz_triggers", "shop.public.qrtz_triggers", "JobRecords")]
    [InlineData("wolverine_incoming_envelopes", "shop.wolverine.wolverine_incoming_envelopes", "JobRecords")]
    [InlineData("mt_event_progression", "shop.public.mt_event_progression", "JobRecords")]
    [InlineData("InboxState", "shop.public.InboxState", "JobRecords")]
    [InlineData("bull", "0.bull", "JobRecords")]
    [InlineData("job", "shop.public.job", Wrong)]
    [InlineData("mt_events", "shop.public.mt_events", Wrong)]
    public void The_records_of_a_job_library_may_differ_and_what_its_jobs_do_may_not(string name, string qualifiedName, string verdict)
    {
        var attempt = Added(new RecordTable(name, qualifiedName), "'attempt': 2");
        var specification = Specification.Of(_ => Run([_order]));

        Assert.Equal(verdict, specification.Decide(Run([_order, attempt])));
        Assert.Equal(Wrong, specification.Decide(Run([_order, _order, attempt])));
    }

    [Fact]
    public void A_job_record_may_link_differently_and_the_other_references_are_still_compared()
    {
        static RunResult Create(bool isJobLinked, bool isLineLinked)
        {
            var id = Guid.NewGuid();
            return Run(
            [
                Added("orders", $"'id': '{id}'"), Added("qrtz_triggers", $"'order': '{(isJobLinked ? id : Guid.NewGuid())}'"),
                Added("lines", $"'order': '{(isLineLinked ? id : Guid.NewGuid())}'"),
            ]);
        }

        var specification = Specification.Of(_ => Create(isJobLinked: true, isLineLinked: true));

        Assert.Equal("JobRecords", specification.Decide(Create(isJobLinked: false, isLineLinked: true)));
        Assert.Equal(Wrong, specification.Decide(Create(isJobLinked: false, isLineLinked: false)));
    }

    [Fact]
    public void A_heartbeat_may_fall_into_a_run_and_the_work_of_the_action_in_its_table_is_compared()
    {
        var beat = Changed("nodes", $"'at': '{Noon.AddDays(-1):O}'", $"'at': '{Noon:O}'");
        var write = Request("INSERT", "nodes");
        var (node, counted) = (Added("nodes", "'name': 'new'"), Changed("nodes", $"'beats': 1, 'at': '{Noon:O}'", "'beats': 2, 'at': 1"));
        var separate = new Specification { Housekeeping = counted }.Add("A", _ => Run([_order]));
        var shared = new Specification { Housekeeping = beat }.Add("A", _ => Run([node]).With(write));

        Assert.Equal("Housekeeping", separate.Decide(Run([_order, .. counted])));
        Assert.Equal(Wrong, separate.Decide(Run([_order, .. counted]).With(write)));
        Assert.Equal("Housekeeping", shared.Decide(Run([node, .. beat]).With(write)));
        Assert.Equal(Wrong, shared.Decide(Run([node, node])));
        Assert.Equal(Wrong, Specification.Of(_ => Run([_order])).Decide(Run([_order, .. beat])));
    }

    [Theory]
    [InlineData(1, "seen", "Housekeeping")]
    [InlineData(2, "seen", Wrong)]
    [InlineData(1, "paid_until", Wrong)]
    public void Housekeeping_covers_only_the_rows_and_fields_that_the_idle_system_was_seen_to_change(int id, string field, string verdict)
    {
        static ResultRow[] Touch(int id, string field) =>
            Changed("plans", $"'id': {id}, '{field}': '{Noon.AddDays(-1):O}'", $"'id': {id}, '{field}': '{Noon:O}'");
        var write = Request("UPDATE", "plans");
        var specification = new Specification { Housekeeping = Touch(1, "seen") }.Add("A", _ => Run([_order]).With(write));

        Assert.Equal(verdict, specification.Decide(Run([_order, .. Touch(id, field)]).With(write)));
    }

    [Theory]
    [InlineData("tick", "Housekeeping")]
    [InlineData("charge", Wrong)]
    public void A_new_row_is_housekeeping_only_if_it_has_the_words_of_one_that_the_idle_system_has_added(string kind, string verdict)
    {
        var specification = new Specification { Housekeeping = [Added("ledger", "'id': 1, 'kind': 'tick'")] }.Add("A", _ => Run([_order]));

        Assert.Equal(verdict, specification.Decide(Run([_order, Added("ledger", $"'id': 1, 'kind': '{kind}'")])));
    }

    [Fact]
    public void Rows_that_only_some_controls_have_are_left_out_and_named()
    {
        static ResultRow Job(string name) => Added("jobs", $"'name': '{name}'");
        var specification = Specification.Of(run => Run(run == 1 ? [Job("mail")] : [Job("mail"), Job("purge 1")]));

        Assert.Equal("OccasionalRows", specification.Decide(Run([Job("mail"), Job("purge 2")])));
        Assert.Equal(Wrong, specification.Decide(Run([Job("mail"), Job("mail")])));
        Assert.Equal(Wrong, specification.Decide(Run([Job("purge 1")])));
        Assert.Equal(Wrong, specification.Decide(Run([Job("mail"), _order])));
        Assert.Equal(["the rows of jobs that only some undisturbed runs have"], specification.Summarize(Run([Job("mail")])).NotCovered);
    }

    [Fact]
    public void A_sequence_that_was_not_moved_is_a_gap_only_if_its_keys_are_copied()
    {
        static RunResult Order(int id, int copy) =>
            Run([Added(Table("orders", "id"), $"'id': {id}"), Added("audit", $"'note': 'no. {copy}'")]);

        Assert.Empty(Specification.Of(run => Order(run, copy: 1)).Summarize(Order(3, copy: 1)).NotCovered);
        Assert.Equal(
            ["whether the ids of new rows in orders are copied correctly to responses and to columns without a foreign key"],
            Specification.Of(_ => Order(1, copy: 1)).Summarize(Order(1, copy: 1)).NotCovered);

        // A copy that follows a key from run to run is compared with it.
        Assert.Empty(Specification.Of(run => Order(run, copy: run)).Summarize(Order(3, copy: 3)).NotCovered);
        Assert.Equal(Wrong, Specification.Of(run => Order(run, copy: run)).Decide(Order(3, copy: 2)));
    }

    [Theory]
    [InlineData("2026-03-01T11:59:59", "2026-03-01T12:00:00", "ClockTick")]
    [InlineData("2026-03-01T17:29:59", "2026-03-01T17:30:00", "ClockTick")]
    [InlineData("2026-03-01T11:59:59.5", "2026-03-01T12:00:00", Wrong)]
    [InlineData("2026-03-01T11:59:59", "2026-03-01T11:59:59.5", Wrong)]
    [InlineData("2026-03-01T11:45:00", "2026-03-01T12:00:00", Wrong)]
    [InlineData("2026-03-01T12:04:59", "2026-03-01T12:05:00", Wrong)]
    [InlineData("2026-03-01T11:54:59", "2026-03-01T11:55:00", Wrong)]
    [InlineData("2026-03-05T11:59:59", "2026-03-05T12:00:00", Wrong)]
    [InlineData("never", "2026-03-01T12:00:00", Wrong)]
    public void A_row_may_differ_in_whether_a_second_has_passed(string before, string after, string verdict)
    {
        var touched = Changed("users", $"'id': 1, 'seen': '{before}'", $"'id': 1, 'seen': '{after}'");

        Assert.Equal(verdict, Specification.Of(_ => Run([_order])).Decide(Run([_order, .. touched])));
        Assert.Equal(verdict, Specification.Of(_ => Run([_order, .. touched])).Decide(Run([_order]).At(Noon.AddHours(0.1))));
    }

    [Fact]
    public void What_a_restart_writes_without_a_crash_is_not_the_fault_of_the_crash()
    {
        var version = Added("versions", "'number': 3");
        var specification = Specification.Of(_ => Run([_order]))
            .AddRestart("", Run([version], [null])).AddRestart("A", Run([_order, version]));

        Assert.Equal("equal", specification.Decide(Run([_order])));
        Assert.Equal("WorkAtStartup", specification.Decide(Run([version], Told(500))));
        Assert.Equal(Wrong, specification.Decide(Run([version])));
        Assert.StartsWith(
            "WorkAtStartup: versions differs", specification.Summarize(Run([_order, version])).Accepted[0], StringComparison.Ordinal);
    }

    [Fact]
    public void A_number_that_may_be_the_key_of_an_unmoved_sequence_is_tried_as_one_and_keeps_its_references()
    {
        static RunResult Create(int first, int second, int seat, int otherSeat) => Run(
        [
            Added(Table("bookings", "id"), $"'id': {first}, 'guest': 'ann', 'seat': {seat}, 'table': 5"),
            Added(Table("bookings", "id"), $"'id': {second}, 'guest': 'bob', 'seat': {otherSeat}, 'table': 1"),
        ]);
        var specification = Specification.Of(_ => Create(1, 2, 1, 2));

        Assert.Equal("equal", specification.Decide(Create(3, 4, 1, 2)));
        Assert.StartsWith(
            "AssumedKey: bookings.seat counted", specification.Summarize(Create(3, 4, 3, 4)).Accepted[0], StringComparison.Ordinal);
        Assert.Equal(Wrong, specification.Decide(Create(1, 2, 1, 1)));
    }

    [Fact]
    public void An_unmoved_key_is_tried_within_a_Location_and_a_number_that_only_equals_it_stays()
    {
        static RunResult Create(int id, int told) => Run(
            [Added(Table("bookings", "id"), $"'id': {id}, 'guests': 1")], Told(201, location: $"/v1/shops/1/bookings/{told}"));
        var specification = Specification.Of(_ => Create(1, told: 1));

        Assert.Equal("AssumedKey", specification.Decide(Create(2, told: 2)));
        Assert.Equal("WrongResponse", specification.Decide(Create(2, told: 3)));
    }

    [Theory]
    [InlineData("POST", "/index/1", "CallOrder")]
    [InlineData("PUT", "/index/2", "CallOrder")]
    [InlineData("PUT", "/index/1", Wrong)]
    [InlineData("DELETE", "/index/1", Wrong)]
    public void Calls_may_come_in_another_order_unless_they_replace_one_resource(string method, string target, string verdict)
    {
        var (first, second) = (Call("PUT", "/index/1", "apples"), Call(method, target, "pears"));
        var specification = Specification.Of(_ => Run([]).With(first, second));

        Assert.Equal(verdict, specification.Decide(Run([]).With(second, first)));
        Assert.Equal("IdempotentMethod", specification.Decide(Run([]).With(first, first, second)));
    }

    [Fact]
    public void A_header_that_differs_is_named_without_its_value_and_one_that_varies_is_masked()
    {
        static RunResult Create(int run, string cookie, string tenant)
        {
            var outcome = Told(200) with { Headers = [new("Set-Cookie", cookie), new("Trace", $"{run}"), new("Date", $"{run}")] };
            return Run([], outcome).With(Call("POST", "/mails") with { Headers = [new("Tenant", tenant)] });
        }

        var specification = Specification.Of(run => Create(run, "s1", "ann"));

        Assert.Equal("equal", specification.Decide(Create(3, "s1", "ann")));
        Assert.Equal(["response.trace"], specification.Summarize(Create(3, "s1", "ann")).Masked);
        Assert.Equal(
            ["Headers: POST /mails to partner differs in the headers tenant", "Headers: a response differs in the headers set-cookie"],
            specification.Summarize(Create(3, "s2", "bob")).Accepted);
    }
}
