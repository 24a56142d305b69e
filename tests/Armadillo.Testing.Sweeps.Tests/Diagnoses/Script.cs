using System.Globalization;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;
using Armadillo.Testing.Redis.Wire;
using Armadillo.Testing.Sweeps.Diagnoses;

namespace Armadillo.Testing.Sweeps.Tests.Diagnoses;

/// <summary>Turns lines such as <c>A: UPDATE t SET a = 1 => 1</c> into requests, without a server. The default is one row.</summary>
internal sealed class Script
{
    private readonly Dictionary<char, SqlConversation> _conversations = [];
    private readonly HashSet<char> _inTransaction = [];
    private int _lastId;

    public static RunTrace Trace(string lines) => new(Read(lines));

    public static List<ActionRequest> Read(string lines)
    {
        var script = new Script();
        return [.. lines.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Select(script.ReadLine)];
    }

    private ActionRequest ReadLine(string line)
    {
        var parts = line[3..].Split(" => ");
        var (action, text, outcome) = (line[0], parts[0], parts.ElementAtOrDefault(1) ?? "1");
        return text.Split(' ') is ["GET" or "SET" or "DEL", ..] ? ReadCommand(action, text) : ReadSql(action, text, outcome);
    }

    private ActionRequest ReadCommand(char action, string text)
    {
        var words = text.Split(' ');
        var (isRead, group) = (words[0] == "GET", words[1].Split(':')[0]);
        var name = $"{words[0]} {group}";
        var request = new WireRequest(++_lastId, 0, new RequestPattern("cache", name, name), isRead ? RequestKind.Read : RequestKind.Write)
        {
            Original = new ProtocolRequest(RequestKind.Write, name) { ReadStatements = () => [CommandStatements.Read(words[0], words)] },
            Text = text,
            IsSwept = true,
            Footprint = new RequestFootprint([group], isRead ? [] : [group]) { IsComplete = true, OnlyDeletes = words[0] == "DEL" },
        };
        return new ActionRequest(action, request, new ProtocolResponse("OK") { HasEffect = !isRead });
    }

    private ActionRequest ReadSql(char action, string sql, string outcome)
    {
        _conversations.TryAdd(action, new SqlConversation(SqlDialect.DollarQuotes));
        var conversation = _conversations[action];
        conversation.AddStatements(sql);
        var read = conversation.EndRequest();
        if (sql.StartsWith("BEGIN", StringComparison.Ordinal))
        {
            _inTransaction.Add(action);
        }
        else if (sql is "COMMIT" or "ROLLBACK")
        {
            _inTransaction.Remove(action);
            outcome = "0";
        }

        AddOutcome(conversation, read, outcome);
        var request = new WireRequest(++_lastId, action, new RequestPattern("db", read.Name, read.Pattern), read.Kind)
        {
            Original = read,
            Text = read.Text,
            IsSwept = true,
            Footprint = read.Footprint,
            TransactionRole = read.TransactionRole,
        };
        return new ActionRequest(action, request, conversation.EndResponse(read, _inTransaction.Contains(action)));
    }

    private static void AddOutcome(SqlConversation conversation, ProtocolRequest request, string outcome)
    {
        if (outcome.Split(' ') is ["error", var code])
        {
            conversation.SetError(code);
        }
        else if (request.Kind == RequestKind.Read)
        {
            conversation.AddReturnedRows(long.Parse(outcome, CultureInfo.InvariantCulture));
        }
        else
        {
            conversation.AddAffectedRows(long.Parse(outcome, CultureInfo.InvariantCulture));
        }
    }
}
