namespace Armadillo.Testing.Protocols;

/// <summary>Remembers the prepared statements of a connection, up to a limit. A statement beyond it is unknown.</summary>
/// <typeparam name="TKey">What the protocol identifies a statement by.</typeparam>
public sealed class StatementTexts<TKey>
    where TKey : notnull
{
    private const int MaxCharacters = 4 * 1024 * 1024;

    /// <summary>The memory of an entry beside its text, in characters.</summary>
    private const int Overhead = 100;

    private readonly Dictionary<TKey, (string Sql, bool IsTruncated)> _statements = [];
    private int _characters;

    /// <summary>Returns the text of a statement, and whether its end is missing; <see langword="null"/> for an unknown one.</summary>
    /// <param name="key">Its identifier.</param>
    public (string Sql, bool IsTruncated)? Find(TKey key) => _statements.TryGetValue(key, out var statement) ? statement : null;

    /// <summary>Adds, replaces or removes a statement.</summary>
    /// <param name="key">Its identifier.</param>
    /// <param name="statement">Its text, and whether the end is missing; <see langword="null"/> to remove it.</param>
    public void Set(TKey key, (string Sql, bool IsTruncated)? statement)
    {
        if (_statements.Remove(key, out var old))
        {
            _characters -= old.Sql.Length + Overhead;
        }

        if (statement is { } added && _characters + added.Sql.Length <= MaxCharacters)
        {
            _statements[key] = added;
            _characters += added.Sql.Length + Overhead;
        }
    }
}
