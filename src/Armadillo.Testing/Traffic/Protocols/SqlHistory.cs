using System.Collections.Immutable;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Protocols;

/// <summary>Keeps the texts of a connection's open transaction, so that a failure point can select its commit by them.</summary>
internal sealed class SqlHistory(SqlDialect dialect)
{
    /// <summary>Beyond so many characters, a text is kept only if it has a new verb or table.</summary>
    private const int MaxLength = 1024 * 1024;
    private const int MaxNames = 200;

    private readonly HashSet<string> _names = [];
    private ImmutableStack<Entry> _entries = [];
    private ImmutableStack<Entry> _beforeRequest = [];
    private long _length;
    private bool _hasNewName;

    /// <summary>Notes a statement of the text that is added next.</summary>
    public void OnStatement(SqlSummary statement)
    {
        if (statement.Operation is StatementOperation.Commit or StatementOperation.Rollback)
        {
            Forget();
        }

        _hasNewName |= _names.Count < MaxNames && _names.Add(statement.Name);
    }

    public void Add(string? sql, bool isTruncated, IReadOnlyList<StatementValue> parameters)
    {
        if (sql is not null && (_length < MaxLength || _hasNewName))
        {
            _entries = _entries.Push(new Entry(sql, isTruncated, parameters));
            _length += 1 + sql.Length + parameters.Sum(value => 1 + (value.Text?.Length ?? 0));
        }

        _hasNewName = false;
    }

    /// <summary>Returns a reader of the statements before the current request, latest first. It may reach past the begin.</summary>
    public Func<IEnumerable<RequestStatement>> ReadLater()
    {
        var entries = _beforeRequest;
        return () => entries.SelectMany(
            entry => Enumerable.Reverse(SqlStatements.Read(entry.Sql, entry.IsTruncated, dialect, entry.Parameters)));
    }

    public void EndRequest() => _beforeRequest = _entries;

    public void Clear()
    {
        Forget();
        EndRequest();
    }

    private void Forget()
    {
        _entries = [];
        _length = 0;
        _names.Clear();
    }

    private sealed record Entry(string Sql, bool IsTruncated, IReadOnlyList<StatementValue> Parameters);
}
