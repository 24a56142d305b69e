using System.IO.Enumeration;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.RequestFailures;

/// <summary>Selects the requests at which a failure point makes a server fail, or the entries of a recording.</summary>
/// <remarks>
/// A selection looks at each statement of a request: an SQL statement, also a prepared one or a part of a batch, a command, a query or a
/// document. It sees what the client sends, and not what views, triggers, procedures and foreign keys make of that. What concerns only the
/// connection, such as a login, a ping or <c>SET</c>, is never selected. <see cref="Any"/> and names with a star also pass over the
/// queries with which a driver loads types and settings.
/// </remarks>
/// <example><c>Requests.Writing("orders").And(Requests.Containing("status"))</c></example>
public sealed class Requests
{
    private readonly string _description;
    private readonly Func<ProtocolRequest, RequestStatement, bool> _matches;

    private Requests(string description, Func<ProtocolRequest, RequestStatement, bool> matches) =>
        (_description, _matches) = (description, matches);

    /// <summary>Selects every read, write and commit.</summary>
    public static Requests Any { get; } = new(
        "any request",
        static (request, statement) =>
            statement.Operation is not (StatementOperation.Begin or StatementOperation.Rollback) && !DriverQueries.Include(request));

    /// <summary>Selects the statement that begins a transaction.</summary>
    public static Requests Begin { get; } =
        new("the begin of a transaction", static (_, statement) => statement.Operation == StatementOperation.Begin);

    /// <summary>Selects the commit of a transaction. A statement that commits by itself has none, so select it as a write.</summary>
    public static Requests Commit { get; } = new("commits", static (_, statement) => statement.Operation == StatementOperation.Commit);

    /// <summary>Whether it runs a predicate of the test, which may throw or hang.</summary>
    internal bool RunsUserCode { get; private init; }

    /// <summary>Whether it has a name with a dot or quotes, which a key may have, but hardly a table.</summary>
    internal bool HasQualifiedName => Unqualified is not null;

    /// <summary>The same selection without schemas and quotes; null when it has none.</summary>
    internal Requests? Unqualified { get; private init; }

    /// <summary>Returns whether it might select a statement of which only the server knows what it reads and writes.</summary>
    internal Func<ProtocolRequest, RequestStatement, bool> MightSelectOpaque { get => field ?? _matches; private init; }

    /// <summary>Selects the statements that read a table, a collection or a key.</summary>
    /// <param name="name">
    /// The name, without quotes and schema. <c>*</c> stands for any text. Letter case matters only in keys. Default: any.
    /// </param>
    public static Requests Reading(string name = "*") => Accessing(name, isWrite: false);

    /// <summary>Selects the statements that insert into, change or delete from a table, a collection or a key.</summary>
    /// <inheritdoc cref="Reading" path="/param"/>
    public static Requests Writing(string name = "*") => Accessing(name, isWrite: true);

    /// <summary>
    /// Selects the statements that have a text in their source or in a parameter, and the HTTP requests and messages that have it in their
    /// address or body. Letter case and the amount of white space do not matter.
    /// </summary>
    /// <param name="text">The text, for example <c>FOR UPDATE</c>.</param>
    public static Requests Containing(string text)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(text);
        var wanted = SqlConversation.JoinLines(text);
        return new Requests($"requests with \"{wanted}\"", new StatementTextSearch(wanted).IsIn);
    }

    /// <summary>Selects HTTP requests by their method and path.</summary>
    /// <param name="method">The method, for example <c>POST</c>, or <c>*</c> for any.</param>
    /// <param name="path">The path, in which <c>*</c> stands for any text. The query is compared only if this has a <c>?</c>.</param>
    public static Requests Http(string method, string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(method);
        ArgumentException.ThrowIfNullOrEmpty(path);
        if (path[0] is not ('/' or '*'))
        {
            throw new ArgumentException($"'{path}' is no path. Begin it with a slash or with *.", nameof(path));
        }

        var hasQuery = path.Contains('?', StringComparison.Ordinal);
        return new Requests($"{method} {path}", (request, _) => request.HttpTarget is { } target && Matches(target));

        bool Matches(HttpRequestTarget target)
        {
            var address = hasQuery ? $"{target.Path}?{target.Query}" : target.Path;
            return IsLike(target.Method, method, ignoresCase: true)
                && (IsLike(address, path, ignoresCase: true) || IsLike(Uri.UnescapeDataString(address), path, ignoresCase: true));
        }
    }

    /// <summary>Selects the statements for which a predicate is true.</summary>
    /// <param name="predicate">It must return quickly, because all connections wait for it. If it throws, the test fails.</param>
    /// <param name="description">What messages call the selection. Default: the code of the predicate.</param>
    public static Requests Matching(
        Func<RequestStatement, bool> predicate, [CallerArgumentExpression(nameof(predicate))] string description = "a predicate")
    {
        ArgumentNullException.ThrowIfNull(predicate);
        return new Requests(SqlConversation.JoinLines(description), (_, statement) => predicate(statement)) { RunsUserCode = true };
    }

    /// <summary>Selects the statements for which a predicate is true that also gets their request, for example for its headers.</summary>
    /// <inheritdoc cref="Matching(Func{RequestStatement, bool}, string)" path="/param"/>
    public static Requests Matching(
        Func<ProtocolRequest, RequestStatement, bool> predicate,
        [CallerArgumentExpression(nameof(predicate))] string description = "a predicate")
    {
        ArgumentNullException.ThrowIfNull(predicate);
        return new Requests(SqlConversation.JoinLines(description), predicate) { RunsUserCode = true };
    }

    /// <summary>Returns a selection of the statements that both this one and another select.</summary>
    /// <param name="other">The other selection.</param>
    public Requests And(Requests other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return new Requests(
            $"{this} and {other}", (request, statement) => _matches(request, statement) && other._matches(request, statement))
        {
            RunsUserCode = RunsUserCode || other.RunsUserCode,
            Unqualified = HasQualifiedName || other.HasQualifiedName ? (Unqualified ?? this).And(other.Unqualified ?? other) : null,
            MightSelectOpaque = (request, statement) =>
                MightSelectOpaque(request, statement) && other.MightSelectOpaque(request, statement),
        };
    }

    /// <summary>Returns a description, for example <c>writes of orders</c>.</summary>
    public override string ToString() => _description;

    internal bool Selects(ProtocolRequest request, RequestStatement statement) => _matches(request, statement);

    /// <summary>Returns the positions of the selected ones among the new statements of a request.</summary>
    internal List<int> Select(ProtocolRequest request)
    {
        var selected = new List<int>();
        foreach (var (index, statement) in request.NewStatements.Index())
        {
            if (SqlRewriting.DefinesBody(statement))
            {
                // What follows looks like statements, and does not run.
                break;
            }

            if (statement.Operation != StatementOperation.Session && _matches(request, statement))
            {
                selected.Add(index);
            }
        }

        return selected;
    }

    private static Requests Accessing(string name, bool isWrite)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var kind = isWrite ? "writes" : "reads";
        var plainName = name.Split(['.', '"', '`'], StringSplitOptions.RemoveEmptyEntries).LastOrDefault(name);
        var isPattern = name.Contains('*', StringComparison.Ordinal);
        return new Requests(
            name == "*" ? kind : $"{kind} of {name}",
            (request, statement) => Matches(statement) && !(isPattern && DriverQueries.Include(request)))
        {
            Unqualified = plainName == name ? null : Accessing(plainName, isWrite),
            MightSelectOpaque = static (_, _) => true,
        };

        bool Matches(RequestStatement statement)
        {
            if (name == "*" && statement.Operation == (isWrite ? StatementOperation.Write : StatementOperation.Read))
            {
                return true;
            }

            var hasKeys = statement.Keys.Count > 0;
            return (hasKeys ? statement.Keys : statement.Tables)
                .Any(access => (access.Kind != TableAccessKind.Read) == isWrite && IsLike(access.Table, name, ignoresCase: !hasKeys));
        }
    }

    /// <summary>Only the star is a wildcard. Keys and addresses may have the other characters that the matcher knows.</summary>
    private static bool IsLike(string text, string pattern, bool ignoresCase)
    {
        var escaped = pattern.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("?", @"\?", StringComparison.Ordinal);
        return pattern == "*" || FileSystemName.MatchesSimpleExpression(escaped, text, ignoresCase);
    }
}
