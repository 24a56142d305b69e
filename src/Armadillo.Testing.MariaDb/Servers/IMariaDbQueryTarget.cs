namespace Armadillo.Testing.MariaDb;

/// <summary>A database on which a test can run statements, such as a <see cref="TestMariaDb"/>.</summary>
public interface IMariaDbQueryTarget
{
    /// <summary>The connection string for MySqlConnector.</summary>
    string ConnectionString { get; }
}
