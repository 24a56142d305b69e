using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Connections;

namespace Armadillo.Testing.MariaDb.Copies;

/// <summary>
/// The other databases that the migrations have filled, and that a test database does not copy. Their names are in a file, so that a
/// server that is kept warm still has them.
/// </summary>
internal sealed class SharedDatabases(ServerContext server)
{
    private bool _hasWarned;

    private string FilePath => Path.Combine(server.Instance.Directories.Root, "shared-databases.txt");

    public void Save(List<string> names)
    {
        if (names.Count > 0)
        {
            File.WriteAllText(FilePath, string.Join(", ", names));
        }
    }

    public void WarnOnce()
    {
        if (!Interlocked.Exchange(ref _hasWarned, true) && File.Exists(FilePath))
        {
            var text = $"a TestMariaDb copies only the database {server.Database}, but the migrations have also filled "
                + $"{File.ReadAllText(FilePath)}. All tests share that data, and its foreign keys and views refer to {server.Database}. "
                + "Ask for the fixture instead of TestMariaDb: its reset covers every database.";
            server.Instance.WarnOnce(text);
        }
    }
}
