using System.Globalization;
using System.Text;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

[assembly: UpCommand<Armadillo.Testing.Redis.RedisSpec>("redis")]

namespace Armadillo.Testing.Redis;

/// <summary>A Redis server for tests. Immutable; change it with <c>with</c>.</summary>
public sealed record RedisSpec : ITopologySpec
{
    private const int Databases = 1000;
    private const string PasswordOption = "--requirepass";

    /// <summary>Name of the server, also for the other servers of a <see cref="SystemSpec"/>. Default: <c>redis</c>.</summary>
    public string Name { get; init; } = "redis";

    /// <summary>Runs the server from an image, for example <c>redis:7</c> or <c>valkey/valkey:8</c>. Default: the program <c>redis-server</c> on PATH.</summary>
    public string? Image { get; init; }

    /// <summary>More arguments of the server, for example <c>--requirepass secret</c> as two; connection strings then have the password. Default: none.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <inheritdoc/>
    public TopologySpec ToTopologySpec()
    {
        var (arguments, password) = SeparatePassword();

        // Data survives a kill of the server, as in production, but nobody waits for the disk.
        string[] defaults =
        [
            "--port", "{port}", "--dir", "{data}", "--save", "", "--appendonly", "yes", "--appendfsync", "no",
            "--databases", Databases.ToString(CultureInfo.InvariantCulture),
        ];

        // In an image, the program replaces the entry point, which would run it as a user without access to the directory.
        var server = new ServerSpec("redis-server", [.. defaults, .. arguments])
        {
            Name = Name,
            Container = Image is null ? null : new ContainerSpec(Image),

            // The port is open earlier, while the data is read after a restart.
            Readiness = Condition.LogLine("Ready to accept connections"),
        };
        var instance = server.ToInstanceSpec();
        return new TopologySpec
        {
            Name = Name,
            Source = this,
            Instances =
            [
                instance with
                {
                    Scheme = "redis",
                    Prepare = password is null ? null : (plan, token) => SecretFile.WriteAsync(GetFile(plan), FormatSetting(password), token),
                    Arguments = plan =>
                    [
                        .. password is null ? Array.Empty<string>() : [GetFile(plan)],
                        "--bind", plan.Self.ListenAddress, "--protected-mode", "no", .. instance.Arguments(plan),
                    ],
                    Access = plan => Describe($"{plan.Self.Address}:{plan.Self.Port}", 0, password),
                },
            ],
        };

        static string GetFile(PlanContext plan) => SecretFile.GetUserSecretPath(plan, "password.conf");

        // As bytes, so that no character means anything to the parser of the file.
        static string FormatSetting(string password) =>
            $"requirepass \"{string.Concat(Encoding.UTF8.GetBytes(password).Select(value => $"\\x{value:x2}"))}\"\n";
    }

    /// <summary>Whether both describe the same server, so that fixtures can share it.</summary>
    public bool Equals(RedisSpec? other) => SpecEquality.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Image, Arguments.Count);

    static bool ITopologySpec.SharesEqualServers => true;

    void ITopologySpec.AddServices(IServiceCollection services) => services
        .AddKit<RedisSpec, RedisServer>(static (topology, spec) => new RedisServer(topology[spec.Name]))
        .WithTestResource(static (server, _) => Task.FromResult(server.TakeDatabase()), static (server, database) => server.ReturnDatabaseAsync(database))
        .WithState(static server => server.Instance, static (server, token) => server.RememberAsync(token), static (server, token) => server.RestoreAsync(token))
        .WithBundleSection("Redis keys", static server => server.Instance, static (server, token) => server.DescribeKeysAsync(token));

    static void ITopologySpec.AddConfigurationSections(IServiceCollection services) => services.AddArmadilloSection<RedisSpec>("Redis");

    /// <summary>What a client needs for one of the databases.</summary>
    internal static IEnumerable<KeyValuePair<string, string>> Describe(string address, int database, string? password)
    {
        yield return new("connectionString", string.Create(CultureInfo.InvariantCulture, $"{address},defaultDatabase={database},allowAdmin=true{(password is null ? "" : $",password={password}")}"));
        yield return new("url", string.Create(CultureInfo.InvariantCulture, $"redis://{(password is null ? "" : $":{Uri.EscapeDataString(password)}@")}{address}/{database}"));
        if (password is not null)
        {
            yield return new("password", password);
        }
    }

    /// <summary>Takes the password out of the arguments, which every user of the machine can read. An empty one is none.</summary>
    private (List<string> Arguments, string? Password) SeparatePassword()
    {
        var arguments = Arguments.ToList();
        string? password = null;
        while (arguments.FindIndex(IsPasswordOption) is var index and >= 0 && index + 1 < arguments.Count)
        {
            password = arguments[index + 1];
            arguments.RemoveRange(index, 2);
        }

        return (arguments, password is "" ? null : password);

        static bool IsPasswordOption(string argument) => argument.Equals(PasswordOption, StringComparison.OrdinalIgnoreCase);
    }
}
