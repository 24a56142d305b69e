namespace Armadillo.Benchmarks.Features;

/// <summary>Times the start, the resets, the isolated resource and the stop of each kit, with a small and a large input.</summary>
internal static class FeatureBenchmark
{
    public const string Usage = "features [installed|image|existing] [KIT...]   each kit's features beside what a user would write by hand";

    private static readonly Product[] _products =
    [
        new PostgresProduct("postgres", new()),
        new PostgresProduct("pgbouncer", new() { PgBouncer = true }),
        new PostgresProduct("replica", new() { Replicas = 1 }),
        new MariaDbProduct("mariadb", executable: null),
        .. Environment.GetEnvironmentVariable("MYSQL_SERVER_DIRECTORY") is { Length: > 0 } directory
            ? [new MariaDbProduct("mysql", Path.Combine(directory, "mysqld"))]
            : Array.Empty<Product>(),
        new MongoDbProduct(),
        new RedisProduct(),
        new RabbitMqProduct(),
        new ArangoDbProduct(),
    ];

    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(string[] arguments)
    {
        var hasSource = Enum.TryParse(arguments.FirstOrDefault(), ignoreCase: true, out ServerSource source);
        var names = hasSource ? arguments[1..] : arguments;
        var available = _products.Where(product => product.Supports(source)).ToList();
        if (names.Except(available.Select(product => product.Name)).Any())
        {
            await Console.Error.WriteLineAsync($"usage: {Usage}; the kits are {string.Join(", ", available.Select(kit => kit.Name))}");
            return 64;
        }

        Console.WriteLine($"before: {Machine.Describe()}");
        Comparison.PrintHeader();
        foreach (var product in available.Where(product => names is [] || names.Contains(product.Name)))
        {
            foreach (var size in new[] { InputSize.Small, InputSize.Large })
            {
                await new FeatureRun(product, source, size).RunAsync();
            }
        }

        Console.WriteLine($"after:  {Machine.Describe()}");
        return 0;
    }
}

internal enum ServerSource
{
    Installed,

    /// <summary>An image of scripts/laptop-images.sh.</summary>
    Image,
    Existing,
}

/// <param name="Tables">The tables, collections, queues or keys of the baseline.</param>
/// <param name="Files">The files of a migration folder.</param>
/// <param name="Rounds">How often a quick feature is timed.</param>
internal sealed record InputSize(int Tables, int Files, int Rounds)
{
    public static InputSize Small { get; } = new(Tables: 5, Files: 10, Rounds: 15);

    public static InputSize Large { get; } = new(Tables: 200, Files: 500, Rounds: 7);
}
