using System.Text;
using System.Text.Json.Nodes;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Secrets;
using Armadillo.Testing.Tests.Isolation;
using Microsoft.Extensions.Logging;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Secrets;

public sealed class SecretMaskTests : IAsyncLifetime
{
    /// <summary>Every spelling of it contains <see cref="Trace"/>.</summary>
    private const string Password = "it's @ \"hunter2\"/é";
    private const string Trace = "hunter2";

    private static readonly InstanceSpec _database = Shell("db", "exec sleep 1000") with
    {
        Access = _ => [new("password", Password), new("url", $"db://app:{Uri.EscapeDataString(Password)}@127.0.0.1/shop")],
    };

    private readonly TestServiceContainer _container = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Fact]
    public async Task A_crash_shows_no_password()
    {
        Topology? topology = null;
        var spec = Topology(_database, CreateJob("exit 1") with { Readiness = Condition.LogLine("never") });

        var failure = await Assert.ThrowsAsync<TopologyStartException>(
            () => _container.Starter.StartAsync(spec, created => topology = created));

        var report = Assert.IsType<InstanceCrashedException>(failure.Problems[0]).Report;
        Assert.Contains("got *** and db://app:***@127.0.0.1/shop", failure.Message, StringComparison.Ordinal);
        Assert.NotNull(JsonNode.Parse(report.ToJson()));
        AssertHidden(failure.ToString(), report.ToText(), report.ToJson(), report.CommandLine, topology!.Plan.ToString());
    }

    [Fact]
    public async Task A_failed_start_shows_no_value_of_a_variable_with_the_name_of_a_secret()
    {
        var variables = new Dictionary<string, string>
        {
            ["Api__Secret"] = $"one-{Trace}",
            ["Jwt__SigningKey"] = $"two-{Trace}",
            ["PRIVATE_KEY"] = $"three-{Trace}",
        };
        var server = Shell("web", "echo \"got $Api__Secret $Jwt__SigningKey $PRIVATE_KEY\"; exit 1") with
        {
            Environment = _ => variables,
            Readiness = Condition.LogLine("never"),
        };

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => _container.Starter.StartAsync(Topology(server)));

        Assert.Contains("got *** *** ***", failure.Message, StringComparison.Ordinal);
        AssertHidden(failure.ToString());
    }

    [Fact]
    public async Task Events_and_failed_waits_show_no_password_but_the_log_is_unchanged()
    {
        await using var topology = await _container.Starter.StartAsync(Topology(_database, CreateJob("exec sleep 1000")));

        var failure = await Assert.ThrowsAsync<WaitTimeoutException>(
            () => topology.WaitAsync(Condition.LogLine("never"), topology["job"], TimeSpan.FromMilliseconds(1)));

        using var events = new MemoryStream();
        topology.Events.WriteJsonLines(events);
        AssertHidden(failure.Message, Encoding.UTF8.GetString(events.ToArray()));
        Assert.Contains(Password, topology["job"].Log.Tail(1)[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_inner_exception_shows_no_password()
    {
        var spec = Topology(_database) with { Seeds = [new("login", (_, _) => throw new IOException($"{Password} was refused"))] };

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => _container.Starter.StartAsync(spec));

        Assert.Contains("*** was refused", failure.Message, StringComparison.Ordinal);
        AssertHidden(failure.ToString());
    }

    [Fact]
    public async Task The_output_of_a_failed_test_shows_no_password()
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        await using var fixture = new ShellFixture(_container.Root, _database) { Options = options => options.FailureBundles = false };
        await fixture.StartAsync();
        var test = new FakeTest("fails");
        var scope = await run.BeginAsync(test, typeof(object), [fixture], []);

        await fixture.Topology.AddInstanceAsync(CreateJob("exec sleep 1000"));
        await scope.EndAsync(TestOutcome.Failed, new InvalidOperationException("failed"));

        Assert.Contains("got ***", test.Output, StringComparison.Ordinal);
        AssertHidden(test.Output);
    }

    [Theory]
    [InlineData("output")]
    [InlineData("timeout")]
    [InlineData("forbidden line")]
    public async Task A_failed_test_does_not_show_a_secret_file_that_was_written_after_the_start(string place)
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        var spec = Shell("reader", "until [ -e go ]; do sleep 0.02; done; echo got $(cat key); exec sleep 1000") with
        {
            ForbiddenLogTexts = place == "forbidden line" ? ["got "] : [],
        };
        await using var fixture = new ShellFixture(_container.Root, spec) { Options = options => options.FailureBundles = false };
        await fixture.StartAsync();
        var (test, reader) = (new FakeTest("fails"), fixture.Topology["reader"]);
        var scope = await run.BeginAsync(test, typeof(object), [fixture], []);

        await SecretFile.WriteAsync(Path.Combine(reader.Directories.Root, "key"), $"rotated-key-{Trace}", CancellationToken.None);
        await File.WriteAllTextAsync(Path.Combine(reader.Directories.Root, "go"), "");
        await fixture.Topology.WaitAsync(Condition.LogLine("^got "), reader, TimeSpan.FromMinutes(1));
        var failure = place == "timeout"
            ? await Record.ExceptionAsync(
                () => fixture.Topology.WaitAsync(Condition.LogLine("never"), reader, TimeSpan.FromMilliseconds(1)))
            : place == "output" ? new InvalidOperationException("failed") : null;
        var problems = await scope.EndAsync(failure is null ? TestOutcome.Passed : TestOutcome.Failed, failure);

        var shown = string.Join('\n', [failure?.Message, .. problems.Select(problem => problem.Message), test.Output]);
        Assert.Contains("got ***", shown, StringComparison.Ordinal);
        AssertHidden(shown);
    }

    [Fact]
    public async Task The_log_of_an_application_does_not_show_a_secret_file_that_was_written_after_the_start()
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        await using var fixture = new ShellFixture(_container.Root, _database);
        await fixture.StartAsync();
        using var logging = LoggerFactory.Create(builder => builder.AddTestOutput(fixture));
        var test = new FakeTest("logs");
        var scope = await run.BeginAsync(test, typeof(object), [fixture], []);

        var path = Path.Combine(fixture.Topology["db"].Directories.Root, "key");
        await SecretFile.WriteAsync(path, $"rotated-key-{Trace}", CancellationToken.None);
        logging.CreateLogger("app").Log(LogLevel.Warning, default, $"got rotated-key-{Trace}", null, static (text, _) => text);
        await scope.EndAsync(TestOutcome.Passed, null);

        Assert.Contains("app: got ***", test.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--requirepass s3cret", "s3cret, s3crets", "***, s3crets")]
    [InlineData("--password=postgres", "postgres in /var/run/postgresql/", "*** in /var/run/postgresql/")]
    [InlineData("--password=s3cret-99", "mysql -ps3cret-99", "mysql -p***")]
    [InlineData("--password=s3cret-99", "SET a s3cret… and s3cre..., but s3cret", "SET a ***… and ***..., but s3cret")]
    [InlineData("", "ALTER ROLE app PASSWORD 'unkno…", "ALTER ROLE app PASSWORD '***…")]
    [InlineData("", "bearer eyJhbGciOiJIUzI1NiJ9.eyJzdWIi…", "bearer ***…")]
    [InlineData("--db.password=s3cret", "s3cret", "***")]
    [InlineData("amqp://app:p%40ss%2Fword@127.0.0.1", "p@ss/word p%40ss%2Fword", "*** ***")]
    [InlineData("Host=a;Password='it''s-secret'", "it's-secret", "***")]
    [InlineData("--no-password shop --password-file /run/file --bypass cache", "shop /run/file cache", "shop /run/file cache")]
    [InlineData("--password=server", "server crashed", "server crashed")]
    [InlineData("--password=topology", "topology in /topology/log", "*** in /topology/log")]
    public void Passwords_in_arguments_are_hidden_wherever_they_appear(string arguments, string text, string expected)
    {
        var mask = new SecretMask("/topology");

        mask.AddInstance(arguments.Split(' '), [], ["server"]);

        Assert.Equal(expected, mask.Apply(text));
    }

    /// <summary>A search that begins again at each <c>eyJ</c> would take hours.</summary>
    [Theory]
    [InlineData("eyJaaaaaaa")]
    [InlineData("eyJaaaaaaaa.b.")]
    public void A_token_is_found_behind_many_beginnings_of_one(string beginning)
    {
        var text = string.Concat(Enumerable.Repeat(beginning, 2_000_000)) + " Bearer%20";

        Assert.Equal(text + "***", SecretText.Redact(text + "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOjF9.c2lnbmF0dXJl"));
    }

    [Theory]
    [InlineData("PGPASSWORD", "s3cret", "***")]
    [InlineData("Database__Pass", "s3cret", "***")]
    [InlineData("ALLOW_EMPTY_PASSWORD", "true", "true")]
    [InlineData("PWD", "/home", "/home")]
    [InlineData("OLDPWD", "/home", "/home")]
    [InlineData("MYSQL_PWD", "s3cret", "***")]
    [InlineData("Payment__CardNumber", "s3cret", "***")]
    [InlineData("TOKEN_LIFETIME", "3600", "3600")]
    public void Variables_are_secrets_by_their_names(string name, string value, string expected)
    {
        var mask = new SecretMask("/topology");

        mask.AddInstance([], [new(name, value)], []);

        Assert.Equal(expected, mask.Apply(value));
    }

    private static InstanceSpec CreateJob(string end) =>
        new ServerSpec("sh", "-c", $"echo \"got $0 and $URL\"; {end}", "{db:password}")
        {
            Name = "job",
            Environment = new Dictionary<string, string> { ["URL"] = "{db:url}" },
            Readiness = Condition.LogLine("^got "),
        }.ToInstanceSpec();

    private static void AssertHidden(params string[] texts) =>
        Assert.All(texts, text => Assert.DoesNotContain(Trace, text, StringComparison.Ordinal));
}
