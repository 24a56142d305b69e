using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;
using static Armadillo.Testing.Protocols.Injection.NamePattern;

namespace Armadillo.Testing.RequestFailures;

/// <summary>Selects the requests at which a failure point makes a server fail, or the entries of a recording.</summary>
/// <remarks>
/// A selection looks at each statement of a request: an SQL statement, also a prepared one or a part of a batch, a command, a query or a
/// document. It sees what the client sends, and not what views, triggers, procedures and foreign keys make of that. What concerns only the
/// connection has selections of its own, such as <see cref="Login"/>. <see cref="Any"/> and names with a star also pass over the queries
/// with which a driver loads types and settings.
/// <para>
/// The letter case of a table does not matter, and it may have a schema, as in <c>archive.orders</c>. A statement that names no schema
/// counts for <c>public</c>, whatever the search path is, or in MariaDB and MySQL for the current database.
/// </para>
/// <para>
/// Statements such as <c>SET</c> are never selected. <c>Containing</c> finds <c>LISTEN</c> and <c>SUBSCRIBE</c> if its text begins with
/// that verb. The name of the channel is enough only for a <c>Disconnect</c> or a <c>Delay</c> that acts every time. A point on PostgreSQL
/// also sees the requests that come through PgBouncer. On an ArangoDB <c>TestDatabase</c>, the prefix <c>/_db/…</c> of a path is optional.
/// </para>
/// <para>
/// A point reads the first 64 KiB of an SQL text, 1 MiB of a batch, 512 KiB of an HTTP body, and 200 bytes of each argument of a Redis
/// command. Of a text for MariaDB or MySQL of up to 8 MiB, it reads another 64 KiB, with the first 200 characters of each string.
/// </para>
/// <para>
/// <c>Requests.Writing</c> selects a Redis script by its keys. If an <c>UPDATE</c> with a join sets an unqualified column, it assumes that
/// the first table is written.
/// </para>
/// <para>
/// These cannot be selected: RabbitMQ's reads and its publishes within a transaction, the begin of a MongoDB transaction, and the values of
/// MariaDB's bulk executions. <c>Commit</c> ignores <c>XA COMMIT</c> and <c>COMMIT PREPARED</c>.
/// </para>
/// </remarks>
/// <example><c>Requests.Writing("orders").And(Requests.Containing("status"))</c></example>
public sealed class Requests
{
    private readonly string _description;
    private readonly Func<ProtocolRequest, RequestStatement, bool> _matches;

    private Requests(string description, Func<ProtocolRequest, RequestStatement, bool> matches) =>
        (_description, _matches) = (description, matches);

    /// <summary>Selects every read, write and commit, and the logins or pings that the error of the point refuses too.</summary>
    public static Requests Any { get; } = new(
        "any request",
        static (request, statement) =>
            statement.Operation is not (StatementOperation.Begin or StatementOperation.Rollback) && !DriverQueries.Include(request));

    /// <summary>Selects the statement that begins a transaction.</summary>
    public static Requests Begin { get; } =
        new("the begin of a transaction", static (_, statement) => statement.Operation == StatementOperation.Begin);

    /// <summary>Selects the commit of a transaction. A statement that commits by itself has none, so select it as a write.</summary>
    /// <example><c>Requests.Commit.And(Requests.Writing("orders"))</c> selects the commits of the transactions that wrote orders.</example>
    public static Requests Commit { get; } =
        new("commits", static (_, statement) => statement.Operation == StatementOperation.Commit) { SelectsCommits = true };

    /// <summary>Selects the login of each new connection. A connection that comes from a driver's pool has none.</summary>
    /// <remarks>
    /// With an HTTP API, it is the request for a token, if the kit knows one.
    /// <para>
    /// MongoDB has none. For Redis, it is the first command of a connection, and for ArangoDB <c>POST /_open/auth</c>. As with the real
    /// errors, PgBouncer and an Npgsql that falls back from encryption repeat a login by themselves, and RabbitMQ.Client 7 notices a
    /// connection limit only after it has returned the connection.
    /// </para>
    /// </remarks>
    public static Requests Login { get; } =
        new("logins", static (_, statement) => (statement.Roles & (StatementRoles.Login | StatementRoles.Authentication)) != 0)
        {
            NamedRoles = StatementRoles.Login,
        };

    /// <summary>Selects pings, including those with which a driver checks its connections.</summary>
    /// <remarks>They are those of Redis, MariaDB, MySQL and MongoDB.</remarks>
    public static Requests Ping { get; } = WithRole("pings", StatementRoles.Ping, "*");

    /// <summary>The roles that it asks for.</summary>
    internal StatementRoles NamedRoles { get; private init; }

    /// <summary>Whether it consists of texts alone.</summary>
    internal bool SearchesOnlyText { get; private init; }

    internal bool HasSubscriptionVerb { get; private init; }

    /// <summary>For commits, selections of which each must select some statement of the transaction.</summary>
    internal IReadOnlyList<Requests> TransactionConditions { get; private init; } = [];

    /// <summary>The same selection for all databases of a server, where a path must be given in full.</summary>
    [AllowNull]
    internal Requests ForWholeServer { get => field ?? this; private init; }

    /// <summary>Whether it selects by what a statement reads or writes.</summary>
    internal bool NamesData { get; private init; }

    /// <summary>Whether it runs a predicate of the test, which may throw or hang.</summary>
    internal bool RunsUserCode { get; private init; }

    /// <summary>Whether it has a name with a dot or quotes, which a key may have, but hardly a table.</summary>
    internal bool HasQualifiedName => Unqualified is not null;

    /// <summary>The same selection without schemas and quotes; null when it has none.</summary>
    internal Requests? Unqualified { get; private init; }

    /// <summary>The tables, collections or keys whose reads or writes it selects.</summary>
    internal IReadOnlyList<NamePattern> Tables { get; private init; } = [];

    /// <summary>Returns whether it might select a statement of which only the server knows what it reads and writes.</summary>
    internal Func<ProtocolRequest, RequestStatement, bool> MightSelectOpaque { get => field ?? _matches; private init; }

    private bool SelectsCommits { get; init; }

    /// <summary>Selects the statements that read a table, a collection or a key.</summary>
    /// <param name="name">
    /// The name, in which <c>*</c> stands for any text. Letter case matters only in keys. A table may have a schema; a statement that names
    /// none counts for <c>public</c>, or for the current database. Default: any.
    /// </param>
    public static Requests Reading(string name = "*") => Accessing(name, isWrite: false);

    /// <summary>Selects the statements that insert into, change or delete from a table, a collection or a key.</summary>
    /// <inheritdoc cref="Reading" path="/param"/>
    public static Requests Writing(string name = "*") => Accessing(name, isWrite: true);

    /// <summary>Selects <c>LISTEN</c>, <c>SUBSCRIBE</c>, and the start of a consumer.</summary>
    /// <param name="name">The channel or queue, in which <c>*</c> stands for any text. Default: any.</param>
    public static Requests Subscribing(string name = "*") => WithRole("subscriptions", StatementRoles.Subscription, name);

    /// <summary>Selects the requests with which a client acknowledges or rejects the messages of a broker.</summary>
    /// <param name="queue">The queue, in which <c>*</c> stands for any text. Default: any.</param>
    public static Requests Acknowledging(string queue = "*") => WithRole("acknowledgements", StatementRoles.Acknowledgement, queue);

    /// <summary>Selects the declarations of a queue or an exchange.</summary>
    /// <param name="name">The name, in which <c>*</c> stands for any text. Default: any.</param>
    public static Requests Declaring(string name = "*") => WithRole("declarations", StatementRoles.Declaration, name);

    /// <summary>
    /// Selects the statements that have a text in their source or in a parameter, and the HTTP requests and messages that have it in their
    /// address or body. Letter case and the amount of white space do not matter.
    /// </summary>
    /// <param name="text">The text, for example <c>FOR UPDATE</c>.</param>
    public static Requests Containing(string text)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(text);
        var wanted = SqlConversation.JoinLines(text);
        return new Requests($"requests with \"{wanted}\"", new StatementTextSearch(wanted).IsIn)
        {
            SearchesOnlyText = true,
            HasSubscriptionVerb = wanted.Split(' ')[0].ToUpperInvariant() is "LISTEN" or "SUBSCRIBE" or "PSUBSCRIBE" or "SSUBSCRIBE",
        };
    }

    /// <summary>Selects HTTP requests by their method and path.</summary>
    /// <param name="method">The method, for example <c>POST</c>, or <c>*</c> for any.</param>
    /// <param name="path">
    /// The path, in which <c>*</c> stands for any text. The query is compared only if this has a <c>?</c>. For a point of one database, the
    /// part that names the database is optional.
    /// </param>
    public static Requests Http(string method, string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(method);
        ArgumentException.ThrowIfNullOrEmpty(path);
        if (path[0] is not ('/' or '*'))
        {
            throw new ArgumentException($"'{path}' is no path. Begin it with a slash or with *.", nameof(path));
        }

        var hasQuery = path.Contains('?', StringComparison.Ordinal);
        return new Requests($"{method} {path}", (request, _) => HasPath(request) || Matches(request.HttpTarget, request.PathInDatabase))
        {
            ForWholeServer = new Requests($"{method} {path}", (request, _) => HasPath(request)),
        };

        bool HasPath(ProtocolRequest request) => Matches(request.HttpTarget, request.HttpTarget?.Path);

        bool Matches(HttpRequestTarget? target, string? sentPath)
        {
            if (target is null || sentPath is null)
            {
                return false;
            }

            var address = hasQuery ? $"{sentPath}?{target.Query}" : sentPath;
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
    /// <remarks>
    /// Together with <see cref="Commit"/>, a table or a text is looked for in all statements of the transaction.
    /// <para>
    /// Each further <c>And</c> may match another statement of the transaction, but <c>Matching</c> alone sees only the commit. To select a
    /// commit by its transaction on a server without SQL, set the point before that transaction begins. An SQL transaction is remembered up
    /// to 1 MiB, and beyond that with one statement for each verb and table.
    /// </para>
    /// </remarks>
    /// <param name="other">The other selection.</param>
    public Requests And(Requests other)
    {
        ArgumentNullException.ThrowIfNull(other);
        var (own, others) = (ApplyToTransactionOf(other), other.ApplyToTransactionOf(this));
        var hasPath = ForWholeServer != this || other.ForWholeServer != other;
        return new Requests(
            $"{this} and {other}", (request, statement) => own._matches(request, statement) && others._matches(request, statement))
        {
            RunsUserCode = RunsUserCode || other.RunsUserCode,
            NamedRoles = own.NamedRoles | others.NamedRoles,
            NamesData = NamesData || other.NamesData,
            Tables = [.. Tables, .. other.Tables],
            SearchesOnlyText = SearchesOnlyText && other.SearchesOnlyText,
            HasSubscriptionVerb = HasSubscriptionVerb || other.HasSubscriptionVerb,
            SelectsCommits = SelectsCommits || other.SelectsCommits,
            TransactionConditions = [.. own.TransactionConditions, .. others.TransactionConditions],
            ForWholeServer = hasPath ? ForWholeServer.And(other.ForWholeServer) : null,
            Unqualified = HasQualifiedName || other.HasQualifiedName ? (Unqualified ?? this).And(other.Unqualified ?? other) : null,
            MightSelectOpaque = (request, statement) =>
                own.MightSelectOpaque(request, statement) && others.MightSelectOpaque(request, statement),
        };
    }

    /// <summary>Returns a description, for example <c>writes of orders</c>.</summary>
    public override string ToString() => _description;

    internal bool Selects(ProtocolRequest request, RequestStatement statement) => _matches(request, statement);

    /// <summary>Returns the positions of the selected ones among the new statements of a request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="roles">The roles by which a statement that concerns only its connection can be selected.</param>
    internal List<int> Select(ProtocolRequest request, StatementRoles roles = StatementRoles.None)
    {
        var selected = new List<int>();
        foreach (var (index, statement) in request.NewStatements.Index())
        {
            if (SqlRewriting.DefinesBody(statement))
            {
                // What follows looks like statements, and does not run.
                break;
            }

            var isCandidate = statement.Operation == StatementOperation.Session ? (statement.Roles & roles) != 0 : !request.IsOnlyRecorded;
            if (isCandidate && _matches(request, statement))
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
        var pattern = new NamePattern(name);
        var isPattern = name.Contains('*', StringComparison.Ordinal);
        return new Requests(
            name == "*" ? kind : $"{kind} of {name}",
            (request, statement) => Matches(request, statement) && !(isPattern && DriverQueries.Include(request)))
        {
            NamesData = true,
            Tables = name == "*" ? [] : [pattern],
            Unqualified = pattern.PlainName == name ? null : Accessing(pattern.PlainName, isWrite),
            MightSelectOpaque = (_, statement) => !(isWrite && statement.IsReadOnly),
        };

        bool Matches(ProtocolRequest request, RequestStatement statement)
        {
            if (name == "*" && statement.Operation == (isWrite ? StatementOperation.Write : StatementOperation.Read))
            {
                return true;
            }

            return (statement.Keys.Count > 0 ? statement.Keys : statement.Tables)
                .Any(access => (access.Kind != TableAccessKind.Read) == isWrite && pattern.Matches(request, statement, access));
        }
    }

    private static Requests WithRole(string kind, StatementRoles role, string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return new Requests(name == "*" ? kind : $"{kind} of {name}", (_, statement) => statement.Roles.HasFlag(role) && HasName(statement))
        {
            NamedRoles = role,
        };

        bool HasName(RequestStatement statement) =>
            name == "*" || statement.Subjects.Any(subject => IsLike(subject, name, ignoresCase: statement.IsSql));
    }

    /// <summary>Returns what this selection means beside another one, which may select commits.</summary>
    private Requests ApplyToTransactionOf(Requests other)
    {
        var isAboutContent = NamesData || SearchesOnlyText || NamedRoles == StatementRoles.Acknowledgement;
        if (other.SelectsCommits && !SelectsCommits && isAboutContent)
        {
            return new Requests(_description, static (_, _) => true) { TransactionConditions = [this] };
        }

        return this;
    }
}
