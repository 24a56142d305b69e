using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Scenarios;

/// <summary>A kit whose data is the names of the files in a directory. Equal fixtures share a server.</summary>
public sealed record ShelfSpec : ITopologySpec
{
    static bool ITopologySpec.SharesEqualServers => true;

    public TopologySpec ToTopologySpec() => new ServerSpec("sleep", "1000") { Name = "shelf" }.ToTopologySpec() with { Source = this };

    void ITopologySpec.AddServices(IServiceCollection services) => services
        .AddKit<ShelfSpec, ShelfServer>(static (topology, _) => new ShelfServer(topology))
        .WithBaseline(static server => new ShelfBaseline(server.Topology));

    private sealed record ShelfServer(Topology Topology);

    /// <summary>A change of a file named <c>schema</c> takes the slow path.</summary>
    private sealed class ShelfBaseline(Topology topology) : ServerBaseline(topology, topology.Instances[0])
    {
        private string[] _books = [];

        private Shelf Shelf => new(Instance.Directories.Data);

        public override Task CaptureAsync(CancellationToken cancellationToken)
        {
            _books = Shelf.Books;
            return SaveDataDirectoryAsync([], cancellationToken);
        }

        public override Task<string?> TryResetAsync(CancellationToken cancellationToken)
        {
            var books = Shelf.Books;
            if (books.Contains("schema") != _books.Contains("schema"))
            {
                return Task.FromResult<string?>("the schema changed");
            }

            Array.ForEach([.. books.Except(_books)], Shelf.Remove);
            Array.ForEach(_books, Shelf.Add);
            return Task.FromResult<string?>(null);
        }

        public override Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyList<string>>(Shelf.Books);
    }
}

/// <summary>The address of a server. Using it tells the fixture nothing.</summary>
public sealed record Shelf(string Path)
{
    public string[] Books => [.. new DirectoryInfo(Path).GetFiles().Select(file => file.Name).Order(StringComparer.Ordinal)];

    public void Add(string book) => File.WriteAllText(System.IO.Path.Combine(Path, book), "");

    public void Remove(string book) => File.Delete(System.IO.Path.Combine(Path, book));

    /// <summary>Checks the books, and changes them.</summary>
    public void CheckAndChange(params IEnumerable<string> expected)
    {
        Check.Equal(string.Join(", ", expected.Order(StringComparer.Ordinal)), string.Join(", ", Books));
        Add("of-a-test");
        Remove(Books[0]);
    }
}

public class ShelfFixture : TopologyFixture<ShelfSpec>
{
    public Shelf Shelf => new(Topology.Instances[0].Directories.Data);

    protected override void ConfigureServices(IServiceCollection services) => ScenarioRoot.Use(services, "Shelves");

    protected override Task OnStartedAsync(CancellationToken cancellationToken)
    {
        Shelf.Add("atlas");
        return Task.CompletedTask;
    }
}
