using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Functions;

/// <summary>Reads from the server, and controls the run of a query.</summary>
internal static class ServerFunctions
{
    // Task.Delay accepts a little more.
    private const double MaxSleepSeconds = 4_000_000;

    public static AqlFunction? Find(string name) => name switch
    {
        "DOCUMENT" => Reading(2, Document),
        "COLLECTION_COUNT" => Reading(1, CollectionCount),
        "CURRENT_DATABASE" => new(0, 0, static call => call.Context.Data.Database) { NeedsCoordinator = true },
        "CURRENT_USER" => new(0, 0, static call => call.Context.User) { NeedsCoordinator = true },
        "VERSION" => new(0, 0, static call => call.Context.ServerVersion) { NeedsCoordinator = true },
        "DECODE_REV" => new(1, 1, DecodeRevision),
        "PASSTHRU" => AqlFunction.Unary(static value => value),
        "NOOPT" or "NOEVAL" => AqlFunction.Unary(static value => value) with { IsDeterministic = false },
        "SLEEP" => new(1, 1, Sleep) { IsDeterministic = false },
        "ASSERT" or "WARN" => new(2, 2, Assert) { IsDeterministic = false },
        "FAIL" => new(0, 1, static call => throw new QueryError(1569, $"FAIL({call[0].AsString}) called")) { IsDeterministic = false },
        _ => null,
    };

    private static AqlFunction Reading(int maxArguments, Func<Call, AqlValue> read) =>
        new(1, maxArguments, read) { IsDeterministic = false, ReadsDocuments = true, NeedsCoordinator = true, CollectionArguments = 1 };

    private static AqlValue Document(Call call)
    {
        var collection = call.Count == 2 ? call[0].AsString : null;
        if (call.Count == 2 && collection is null)
        {
            return call.InvalidArgument();
        }

        if (call.Arguments[^1].AsArray is { } selectors)
        {
            return AqlValue.Array(selectors.Select(Find).Where(static document => !document.IsNull));
        }

        return Find(call.Arguments[^1]);

        AqlValue Find(AqlValue selector) => selector.AsString?.Split('/', 2) switch
        {
            [var key] when collection is not null => FindDocument(call, collection, key),
            [var name, var key] when collection is null || collection == name => FindDocument(call, name, key),
            _ => AqlValue.Null,
        };
    }

    private static AqlValue FindDocument(Call call, string collection, string key) =>
        call.Context.Data.TryOpen(collection)?.Find(key) ?? AqlValue.Null;

    private static AqlValue CollectionCount(Call call)
    {
        var name = call[0].AsString ?? throw call.InvalidArgumentError();
        var collection = call.Context.Data.TryOpen(name) ?? throw call.Context.Data.Missing(name);
        return collection.Scan().Count;
    }

    private static AqlValue DecodeRevision(Call call)
    {
        const int CounterBits = 20;
        if (call[0].AsString is not { Length: > 0 and <= 11 } text
            || !text.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'))
        {
            return call.InvalidArgument();
        }

        var revision = Ticks.ToNumber(text);
        var date = new AqlDate((long)(revision >> CounterBits));
        return AqlValue.Object(("date", call.ToIso8601(date)), ("count", (long)(revision % (1 << CounterBits))));
    }

    private static AqlValue Sleep(Call call)
    {
        if (!call[0].IsNumber || call[0].Number < 0)
        {
            return call.InvalidArgument();
        }

        var duration = TimeSpan.FromSeconds(Math.Min(call[0].Number, MaxSleepSeconds));
        call.Context.Data.LetOthersRun();
        Task.Delay(duration, call.Context.Time, call.Context.Cancellation).GetAwaiter().GetResult();
        return AqlValue.Null;
    }

    private static AqlValue Assert(Call call)
    {
        if (call[1].AsString is not { } message)
        {
            return call.InvalidArgument();
        }

        if (call[0].IsTrue)
        {
            return true;
        }

        if (call.Name == "ASSERT")
        {
            throw new QueryError(1593, message);
        }

        call.Context.Warnings.Add(1594, message);
        return false;
    }
}
