using System.Globalization;
using System.Text;

namespace Armadillo.Testing.Protocols;

/// <summary>
/// Follows the statements and transactions of one SQL connection, and tells which request makes a change last. The reader of an SQL
/// protocol passes in what it finds in the messages, and gets the requests and responses.
/// </summary>
/// <param name="hasBackslashEscapes">
/// Whether strings have backslash escapes and <c>#</c> begins a comment. Otherwise the dialect has dollar quotes and nested comments.
/// </param>
public sealed class SqlConversation(bool hasBackslashEscapes)
{
    private const int MaxTextLength = 2000;
    private const int MaxNames = 6;

    // The request that is being read.
    private readonly StringBuilder _text = new();
    private readonly StringBuilder _pattern = new();
    private readonly List<string> _names = [];
    private Batch _batch = new();

    // The transaction as the requests show it. They may be ahead of the responses.
    private readonly List<string> _writes = [];
    private bool _isOpen;
    private bool _hasLocks;
    private int _unansweredCount;

    // The transaction as the responses show it.
    private bool _hasUncommittedChange;

    // The response that is being read.
    private long _affectedRows;
    private long _returnedRows;
    private string? _error;
    private bool _isRolledBack;

    /// <summary>Whether a statement outside of <c>BEGIN</c> and <c>COMMIT</c> commits by itself. Default: yes.</summary>
    public bool IsAutocommit { get; set; } = true;

    /// <summary>The server's number for the connection. Default: none.</summary>
    public long? SessionId { get; set; }

    /// <summary>Adds statements to the request that is being read.</summary>
    /// <param name="sql">Their text; <see langword="null"/> when it is unknown.</param>
    /// <param name="isTruncated">Whether the end of the text is missing.</param>
    public void AddStatements(string? sql, bool isTruncated = false)
    {
        foreach (var tokens in SqlTokens.Split(sql ?? "", hasBackslashEscapes))
        {
            Add(SqlSummary.Of(tokens));
            Append(_pattern, GetPattern(tokens));
        }

        if (sql is null || isTruncated)
        {
            // The missing text may change data, and may commit.
            Add(new SqlSummary(SqlRole.Unknown, sql is null ? "an unknown statement" : "a long statement"));
            _batch.MayCommit = true;
        }

        Append(_text, string.Join(' ', (sql ?? "?").Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)).TrimEnd(';'));
    }

    /// <summary>Ends the request that is being read.</summary>
    /// <returns>The request with the statements that were added since the last call.</returns>
    public ProtocolRequest EndRequest()
    {
        if (!_isOpen && IsAutocommit)
        {
            EndTransaction(Join(_writes), commits: true);
        }

        // A poller commits a transaction whose statements have matched no row.
        var isKnownToBeEmpty = _unansweredCount == 0 && !_hasUncommittedChange && !_batch.HasChange && !_batch.HasUnknown;
        var request = new SqlRequest(_batch, _batch.CommitName ?? Join(_names))
        {
            Text = _text.ToString(),
            Pattern = _pattern.ToString(),
            MayHaveEffect = _batch.MayCommit && !isKnownToBeEmpty,
            SessionId = SessionId,
        };
        _unansweredCount++;
        _batch = new Batch();
        _names.Clear();
        _text.Clear();
        _pattern.Clear();
        return request;
    }

    /// <summary>Returns a further request for statements that have paused to receive data from the client, as a bulk import does.</summary>
    /// <param name="paused">The request with the statements, whose response was the server's request for data.</param>
    public static ProtocolRequest Continue(ProtocolRequest paused)
    {
        ArgumentNullException.ThrowIfNull(paused);
        return new SqlRequest(((SqlRequest)paused).Batch, paused.Name)
        {
            Text = $"the data of {paused.Text}",
            Pattern = $"the data of {paused.Pattern}",
            MayHaveEffect = paused.MayHaveEffect,
            SessionId = paused.SessionId,
        };
    }

    /// <summary>Notes that a statement has inserted, updated or deleted rows.</summary>
    /// <param name="count">Their number.</param>
    public void AddAffectedRows(long count) => _affectedRows += count;

    /// <summary>Notes that a statement has returned rows.</summary>
    /// <param name="count">Their number.</param>
    public void AddReturnedRows(long count) => _returnedRows += count;

    /// <summary>Notes that a statement has failed.</summary>
    /// <param name="code">The server's code for the error.</param>
    public void SetError(string code) => _error = code;

    /// <summary>Notes that the server has discarded the changes of the transaction.</summary>
    public void SetRolledBack() => _isRolledBack = true;

    /// <summary>Ends the response that is being read.</summary>
    /// <param name="request">A request from <see cref="EndRequest"/> or <see cref="Continue"/>.</param>
    /// <param name="isInTransaction">Whether the server reports an open transaction.</param>
    public ProtocolResponse EndResponse(ProtocolRequest request, bool isInTransaction)
    {
        ArgumentNullException.ThrowIfNull(request);
        var batch = ((SqlRequest)request).Batch;
        var hasChanged = batch.HasUnknown || _affectedRows > 0 || (batch.HasChange && _returnedRows > 0 && !batch.HasQuery);
        var isDiscarded = (batch.RollsBack || _isRolledBack) && !(batch.MayCommit && batch.EndCount > 1);

        // A server may also commit by itself, for example before DDL.
        var hasEnded = batch.EndCount > 0 || !isInTransaction;
        var response = new ProtocolResponse(Describe(batch))
        {
            HasEffect = (_hasUncommittedChange || hasChanged) && hasEnded && !isDiscarded,
            IsInTransaction = isInTransaction,
        };
        _hasUncommittedChange = isInTransaction && (hasChanged || (_hasUncommittedChange && !hasEnded));
        (_affectedRows, _returnedRows, _error, _isRolledBack) = (0, 0, null, false);
        if (--_unansweredCount == 0 && _names.Count == 0)
        {
            _isOpen = isInTransaction;
            if (!isInTransaction)
            {
                _writes.Clear();
                _hasLocks = false;
            }
        }

        return response;
    }

    /// <summary>Lists of values count as one, because their lengths vary.</summary>
    private static string GetPattern(List<string> tokens)
    {
        var pattern = new StringBuilder();
        for (var index = 0; index < tokens.Count && pattern.Length < MaxTextLength; index++)
        {
            pattern.Append(tokens[index]).Append(' ');
            while (tokens[index] == SqlTokens.Value && index + 2 < tokens.Count
                && tokens[index + 1] == "," && tokens[index + 2] == SqlTokens.Value)
            {
                index += 2;
            }
        }

        return pattern.ToString();
    }

    private static void Append(StringBuilder builder, string text)
    {
        if (builder.Length < MaxTextLength)
        {
            builder.Append(builder.Length > 0 ? "; " : "").Append(text.AsSpan(0, Math.Min(text.Length, MaxTextLength)));
        }
    }

    private static void AddName(List<string> names, string name)
    {
        if (names.Count <= MaxNames && !names.Contains(name))
        {
            names.Add(names.Count < MaxNames ? name : "…");
        }
    }

    private static string Join(List<string> names) => string.Join(", ", names);

    private void Add(SqlSummary statement)
    {
        AddName(_names, statement.Name);
        switch (statement.Role)
        {
            case SqlRole.Begin:
                _isOpen = true;
                _batch.Raise(statement.Name == "BEGIN" ? RequestKind.Session : RequestKind.Read);
                break;
            case SqlRole.Commit or SqlRole.Rollback:
                _batch.Raise(_hasLocks ? RequestKind.Write : RequestKind.Read);
                _batch.RollsBack |= statement.Role == SqlRole.Rollback;
                _batch.EndCount++;
                EndTransaction($"COMMIT ({Join(_writes)})", commits: statement.Role == SqlRole.Commit);
                break;
            case SqlRole.Query:
                _batch.Raise(RequestKind.Read);
                _batch.HasQuery = true;
                break;
            case SqlRole.Locking:
                _batch.Raise(RequestKind.Write);
                _batch.HasQuery = true;
                _hasLocks = true;
                break;
            case SqlRole.Change or SqlRole.Unknown:
                _batch.Raise(RequestKind.Write);
                _batch.HasChange |= statement.Role == SqlRole.Change;
                _batch.HasUnknown |= statement.Role == SqlRole.Unknown;
                _hasLocks = true;
                AddName(_writes, statement.Name);
                break;
        }
    }

    private void EndTransaction(string name, bool commits)
    {
        if (commits && _writes.Count > 0)
        {
            _batch.MayCommit = true;
            _batch.CommitName ??= name;
        }

        _writes.Clear();
        (_isOpen, _hasLocks) = (false, false);
    }

    private string Describe(Batch batch)
    {
        if (_error is not null)
        {
            return $"error {_error}";
        }

        if (!batch.HasChange && !batch.HasQuery && _returnedRows == 0)
        {
            return _isRolledBack && !batch.RollsBack ? "rolled back" : "ok";
        }

        var rows = _affectedRows > 0 ? _affectedRows : _returnedRows;
        return rows == 1 ? "1 row" : string.Create(CultureInfo.InvariantCulture, $"{rows} rows");
    }

    /// <summary>What the statements of one request do.</summary>
    private sealed class Batch
    {
        public RequestKind Kind { get; private set; }

        public bool HasQuery { get; set; }

        public bool HasChange { get; set; }

        public bool HasUnknown { get; set; }

        public bool RollsBack { get; set; }

        public bool MayCommit { get; set; }

        /// <summary>The number of its commits and rollbacks.</summary>
        public int EndCount { get; set; }

        public string? CommitName { get; set; }

        public void Raise(RequestKind kind) => Kind = kind > Kind ? kind : Kind;
    }

    private sealed class SqlRequest(Batch batch, string name) : ProtocolRequest(batch.Kind, name)
    {
        public Batch Batch => batch;
    }
}
