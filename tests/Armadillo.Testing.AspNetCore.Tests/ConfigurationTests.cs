using Armadillo.Testing.NotesProgram;
using Armadillo.Testing.Postgres;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Armadillo.Testing.AspNetCore.Tests;

public sealed class ConfigurationTests(Notebook notebook)
{
    private string ConnectionString => notebook.Topology["Notes"].Access["connectionString"];

    [Theory]
    [InlineData("web")]
    [InlineData("generic")]
    public void The_server_wins_over_the_files_of_the_application_and_of_the_test(string kind)
    {
        var services = Start(builder => builder.UseSetting("Builder", kind).ConfigureAppConfiguration(configuration =>
        {
            configuration.Sources.Clear();
            configuration.AddJsonFile("appsettings.json");
        }));

        Assert.Equal(ConnectionString, services.GetRequiredService<Notes>().ConnectionString);
        Assert.Equal(ConnectionString, Read(services, "ConnectionStrings:Notes"));
    }

    [Fact]
    public void A_setting_of_the_test_wins_over_the_server() => Assert.Equal(
        "mine", Start(builder => builder.UseSetting("ConnectionStrings:Notes", "mine")).GetRequiredService<Notes>().ConnectionString);

    [Fact]
    public void A_setting_that_is_copied_from_the_file_of_the_application_is_refused()
    {
        var failure = Assert.Throws<InvalidOperationException>(
            () => Start(builder => builder.UseSetting("ConnectionStrings:Notes", "secret of appsettings")));

        Assert.Contains("has ConnectionStrings:Notes, which Notebook does not replace", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_value_in_memory_replaces_a_connection_string()
    {
        var services = Start(builder => builder.UseEnvironment("Reports")
            .ConfigureAppConfiguration(configuration => configuration.AddInMemoryCollection([new("ConnectionStrings:Reports", "mine")])));

        Assert.Equal("mine", Read(services, "ConnectionStrings:Reports"));
    }

    [Theory]
    [InlineData("web")]
    [InlineData("generic")]
    public void A_connection_string_that_is_left_fails_the_start_even_if_nobody_has_read_it(string kind)
    {
        var failure = Assert.Throws<InvalidOperationException>(
            () => Start(builder => builder.UseSetting("Builder", kind).UseEnvironment("Reports")));

        Assert.Contains("has ConnectionStrings:Reports, which Notebook does not replace", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_builder_whose_own_value_cannot_be_hidden_is_refused()
    {
        var failure = Assert.Throws<InvalidOperationException>(() => Start(builder => builder.UseSetting("Builder", "slim")));

        Assert.Contains("AddCommandLine(args)", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_misspelled_name_fails_before_a_migration_that_precedes_Build()
    {
        await using var misspelled = new Notebook(Notebook.Database with { Name = "Nots" });

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => misspelled.StartAsync());

        Assert.Matches("""ConnectionStrings:Notes.*are: Nots\..*KeepConnectionString\("Notes"\);$""", failure.Message);
        Assert.DoesNotContain("secret of", failure.ToString(), StringComparison.Ordinal);
        Assert.NotEqual(InstanceState.Running, misspelled.Instance!.State);
    }

    [Fact]
    public async Task Settings_take_placeholders_and_a_connection_string_can_be_kept()
    {
        await using var own = new Notebook(Notebook.Database with { Name = "Db" })
        {
            Settings = { ["ConnectionStrings:Notes"] = "{Db:connectionString}", ["Text"] = "{db:url}/{id:int} {{Db:url}} {Time:HH}" },
            Configure = (_, builder) => builder.UseEnvironment("Reports"),
        };
        own.Keep("reports");
        await own.StartAsync();

        Assert.Equal(own.Topology["Db"].Access["url"] + "/{id:int} {Db:url} {Time:HH}", Read(own.Services, "Text"));
        Assert.Equal("secret of reports", Read(own.Services, "ConnectionStrings:Reports"));
    }

    [Theory]
    [InlineData("{Nots:connectionString}", "No server is named 'Nots'. There are: Notes.")]
    [InlineData("{Notes:connection}", "'Notes' offers no 'connection'")]
    public async Task A_misspelled_placeholder_fails_the_start(string placeholder, string problem)
    {
        await using var own = new Notebook { Settings = { ["Db"] = placeholder } };

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => own.StartAsync());

        Assert.Contains(problem, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs("pgbouncer")]
    public async Task An_application_gets_the_pooler_and_its_migrations_can_go_past_it()
    {
        await using var own = new Scripted(new PostgresSpec { Name = "Db", PgBouncer = true })
        {
            Settings = { ["Url"] = "{Db:url}", ["Migrations"] = "{Db:ownerConnectionString}" },
        };
        await own.StartAsync();

        var pooled = own.Topology["Db-pgbouncer"].Access;
        Assert.Equal((pooled["connectionString"], pooled["url"]), (Read(own.Services, "ConnectionStrings:Db"), Read(own.Services, "Url")));
        Assert.Equal(own.Topology["Db"].Access["connectionString"], Read(own.Services, "Migrations"));
    }

    [Fact]
    public async Task What_the_application_derives_from_its_connection_string_takes_effect_and_another_one_is_refused()
    {
        const string Key = "ConnectionStrings:Notes";
        await using var own = new Scripted();
        await own.StartAsync();

        Action<ConfigurationManager>[] changes =
        [
            values => values[Key] += ";Timeout=7",
            values => values.AddInMemoryCollection([new(Key, $"Timeout=7;{values[Key]}")]),
            values => values[Key] = new NpgsqlConnectionStringBuilder(values[Key]) { Timeout = 7, MaxPoolSize = 3 }.ConnectionString,
        ];
        Assert.All(changes, change => Assert.Equal(7, new NpgsqlConnectionStringBuilder(Read(StartWith(change), Key)).Timeout));
        var failure = Assert.Throws<InvalidOperationException>(() => StartWith(values => values[Key] = "Host=127.0.0.1;Port=1;Timeout=7"));
        Assert.Contains($"Settings[\"{Key}\"] = ", failure.Message, StringComparison.Ordinal);

        IServiceProvider StartWith(Action<ConfigurationManager> change) => own.Copy(builder =>
        {
            change(builder.Configuration);
            return builder.Build().RunAsync();
        }).Services;
    }

    private static string? Read(IServiceProvider services, string key) => services.GetRequiredService<IConfiguration>()[key];

    private IServiceProvider Start(Action<IWebHostBuilder> configure) =>
        notebook.WithWebHostBuilder(builder => configure(builder.UseSetting("Migrates", "false"))).Services;
}
