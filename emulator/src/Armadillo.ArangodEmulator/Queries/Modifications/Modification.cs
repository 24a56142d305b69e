using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Documents;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Operations;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Modifications;

/// <summary>Where and how an operation writes.</summary>
/// <param name="Collection">The collection.</param>
/// <param name="Options">The OPTIONS.</param>
/// <param name="IsNested">Whether the operation is in a subquery, so that it can run many times.</param>
internal sealed record WriteTarget(CollectionReference Collection, OperationOptions Options, bool IsNested);

/// <summary>What all operations that write have in common: their collection, their options, and OLD and NEW.</summary>
internal abstract class Modification(WriteTarget target) : Operation
{
    /// <summary>The journal and the messages between servers wrap a document in further levels, and can have 64.</summary>
    private const int MaxDocumentDepth = 58;

    private static readonly string[] _knownOptions =
    [
        "ignoreErrors", "waitForSync", "keepNull", "mergeObjects", "ignoreRevs", "exclusive", "overwrite", "overwriteMode",
        "refillIndexCaches", "versionAttribute", "readOwnWrites", "indexHint", "forceIndexHint", "disableIndex", "useCache",
        "skipDocumentValidation",
    ];

    private QueryCollection? _collection;

    public required Variable? Old { get; init; }

    public required Variable? New { get; init; }

    public bool IsNested => target.IsNested;

    public QueryCollection Collection => _collection ?? throw new InvalidOperationException("The operation has not been prepared.");

    /// <summary>The evaluated options.</summary>
    public AqlValue Settings { get; private set; }

    public bool WaitsForSync => Collection.WaitForSync || Settings["waitForSync"].IsTrue;

    protected OperationOptions Options => target.Options;

    protected bool IgnoresErrors => Settings["ignoreErrors"].IsTrue;

    public override void Prepare(Row row)
    {
        _collection = row.Context.Data.Declare(target.Collection.GetName(row.Context), writes: true);
        Settings = Options.Read(row, _knownOptions);
    }

    public sealed override IEnumerable<Row> Run(IEnumerable<Row> input, Row row)
    {
        if (IsNested)
        {
            // The next run of the subquery must not see what this one writes.
            Collection.Scan();
        }

        foreach (var (values, answer) in Write(input, row))
        {
            row.Restore(values);
            row.Set(Old, answer["old"]);
            row.Set(New, answer["new"]);
            yield return row;
        }
    }

    /// <summary>Writes for all input rows, and returns those that succeeded, each with the answer to its write.</summary>
    protected abstract List<(AqlValue[] Row, AqlValue Answer)> Write(IEnumerable<Row> input, Row row);

    /// <summary>Returns an option that is on unless the query turns it off.</summary>
    protected bool IsOn(string option) => !(Settings.AsObject?.TryGet(option, out var value) == true && !value.IsTrue);

    protected DocumentOptions CreateOptions() => new()
    {
        WaitForSync = WaitsForSync,
        KeepNull = IsOn("keepNull"),
        MergeObjects = IsOn("mergeObjects"),
        VersionAttribute = Settings["versionAttribute"].AsString,
        SkipsValidation = Settings["skipDocumentValidation"].IsTrue,
        ReturnOld = Old is { IsUsed: true },
        ReturnNew = New is { IsUsed: true },

        // An item has a revision only if that revision is to be checked.
        IgnoreRevs = false,
    };

    protected string? RequiredRevision(AqlValue document) => IsOn("ignoreRevs") ? null : document["_rev"].AsString;

    /// <summary>Returns null for a value that is not an object, if errors are ignored.</summary>
    protected JsonObject? ToDocument(AqlValue value, QueryContext context)
    {
        if (value.AsObject?.ToJson() is not { } document)
        {
            Fail(new QueryError(1227, "invalid document type"), context);
            return null;
        }

        if (IsDeeperThan(document, MaxDocumentDepth))
        {
            throw QueryError.Refusal($"writing a document with more than {MaxDocumentDepth} levels", Options.Position);
        }

        context.Memory.Hold(value.Size);
        return document;
    }

    /// <summary>Returns the answer to each item; null for one that failed, if errors are ignored.</summary>
    protected List<AqlValue> Apply(DocumentVerb verb, DocumentOptions options, IReadOnlyList<DocumentItem> items, QueryContext context)
    {
        var answers = new List<AqlValue>(items.Count);
        var command = new DocumentCommand(verb, options, items) { StopsAtFailure = !IgnoresErrors };
        context.Attempted += items.Count;
        foreach (var outcome in context.Data.Write(Collection, command))
        {
            if (outcome.Error is { } error)
            {
                Fail(new QueryError(error.Number, error.Message) { Status = error.Number == 1200 ? 409 : error.Status }, context);
            }
            else
            {
                context.Written++;
            }

            answers.Add(JsonValues.FromJson(outcome.Answer));
        }

        return answers;
    }

    protected void Fail(QueryError error, QueryContext context)
    {
        if (!IgnoresErrors)
        {
            throw error;
        }

        context.Ignored++;
    }

    private static bool IsDeeperThan(JsonNode? node, int levels) => node switch
    {
        JsonObject attributes => levels == 0 || attributes.Any(attribute => IsDeeperThan(attribute.Value, levels - 1)),
        JsonArray items => levels == 0 || items.Any(item => IsDeeperThan(item, levels - 1)),
        _ => false,
    };
}
