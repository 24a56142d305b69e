using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>What a row of a result is.</summary>
internal enum RowKind
{
    /// <summary>A record that was there before the run. A changed record is removed and added.</summary>
    Removed,

    Added,

    /// <summary>A published message, or a call to a stub or a fake.</summary>
    Sent,

    Response,
}

/// <summary>A record, a message, a call or a response.</summary>
/// <param name="Kind">What it is.</param>
/// <param name="Server">Its server. For the response of a race, the letter of the action.</param>
/// <param name="Table">Its table. That of a message or a call has the name of the server.</param>
/// <param name="Fields">Its values.</param>
internal sealed record ResultRow(RowKind Kind, string Server, RecordTable Table, IReadOnlyList<Field> Fields)
{
    /// <summary>The other state of a changed record: the old one for an added row, and the new one for a removed row.</summary>
    public IReadOnlyList<Field>? Counterpart { get; init; }

    /// <summary>The headers of a message, a call or a response, except those of the transport.</summary>
    public IReadOnlyList<Field> Headers { get; init; } = [];

    /// <summary>How a message or a call was sent; null for other rows.</summary>
    public Delivery? Delivery { get; init; }

    public bool IsCallToFake => Delivery is { Method: Delivery.MethodOfFakes };

    /// <summary>Is equal for rows that can be compared with each other: those of one table, or the calls to one route.</summary>
    public string Source => $"{Server} {Table.QualifiedName} {Delivery?.Name}";

    /// <summary>Names the table, or the route of a call, in a sentence.</summary>
    public string Subject => Delivery is null ? Table.Name : $"{Delivery.Name} to {Server}";

    /// <summary>The names by which an option can mean a call or a message: its route, its address and its path.</summary>
    public string[] CallNames
    {
        get
        {
            if (Delivery is null)
            {
                return [];
            }

            var address = GetValue(Delivery.RequestField) ?? Delivery.Name;
            return [Subject, Delivery.Name, address, Delivery.Name.Split(' ', 2)[^1], address.Split(' ', 2)[^1]];
        }
    }

    /// <summary>Returns a row for each record that differs between two states of a table.</summary>
    public static List<ResultRow> ListChanges(string server, RecordTable? before, RecordTable? after) =>
        RecordChanges.List(before, after).ConvertAll(record =>
            new ResultRow(record.IsAdded ? RowKind.Added : RowKind.Removed, server, (after ?? before)!, record.Fields)
            {
                Counterpart = record.Counterpart,
            });

    public string? GetValue(string? name) => Find(Fields, name);

    public string? GetCounterpartValue(string name) => Find(Counterpart ?? [], name);

    /// <summary>Returns the names of the fields in which a changed record differs from its other state.</summary>
    public IEnumerable<string> ListChangedFields()
    {
        var other = Counterpart ?? [];
        return Fields.Except(other).Concat(other.Except(Fields)).Select(field => field.Name).Distinct();
    }

    private static string? Find(IReadOnlyList<Field> fields, string? name) => fields.FirstOrDefault(field => field.Name == name).Value;
}

/// <summary>How a message or a call was sent.</summary>
/// <param name="Name">The name of the request, such as <c>POST /orders/*</c>.</param>
/// <param name="Method">The method of a call; null for a message.</param>
internal sealed record Delivery(string Name, string? Method)
{
    /// <summary>The field with the method and path of a call, or the destination of a message.</summary>
    public const string RequestField = "request";

    /// <summary>Takes the place of an HTTP method in a call to a fake.</summary>
    public const string MethodOfFakes = "(fake)";

    /// <summary>Whether its fake was first called before any write of the run, or only after the failure.</summary>
    public bool IsOutsideOfWrites { get; init; }

    /// <summary>Whether it was sent after all actions had returned, so that none has waited for it.</summary>
    public bool IsLate { get; init; }

    /// <summary>Whether HTTP defines its method as one that changes nothing, as it does <c>GET</c>.</summary>
    public bool IsSafe { get; init; }
}
