using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols.Injection;
using static Armadillo.Testing.Postgres.Wire.WireMessages;

namespace Armadillo.Testing.Postgres.Wire;

/// <summary>Asks a session for its <c>lock_timeout</c>. Unlike a query, <c>SHOW</c> does not fix the snapshot of a transaction.</summary>
internal sealed partial class LockTimeoutQuestion(Action<string> onValue)
    : MessageInjection([.. ComposeExecution("SHOW lock_timeout").SelectMany(message => message), .. Compose('S', "")])
{
    private const string Duration = @"(?<number>[0-9]{1,10}(\.[0-9]+)?)\s*(?<unit>us|ms|s|min|h|d)?";

    public static PostgresError Error { get; } = new("lock timeout", "55P03", static _ => "canceling statement due to lock timeout");

    /// <returns>Null if the request sets the timeout itself, or if a Sync would commit what the client has flushed.</returns>
    public static LockTimeoutQuestion? TryCreate(ErrorSite site, Action<TimeSpan, ServerError> limit)
    {
        var assignment = site.Request.NewStatements.Take(site.Indexes[0])
            .Select(earlier => Assignment().Match(earlier.Source ?? "")).LastOrDefault(match => match.Success);
        if (assignment is not null)
        {
            Apply(assignment);
            return null;
        }

        return site.Reader is PostgresReader { AwaitsSync: false }
            ? new LockTimeoutQuestion(value => Apply(Value().Match(value))) { HoldsLaterRequests = true }
            : null;

        void Apply(Match duration)
        {
            if (GetMilliseconds(duration) is > 0 and <= int.MaxValue and var milliseconds)
            {
                limit(TimeSpan.FromMilliseconds(milliseconds), Error);
            }
        }
    }

    protected override bool Forward(ReadOnlySpan<byte> message, IBufferWriter<byte> toClient)
    {
        var type = (char)message[0];
        if (type == 'D')
        {
            // The number of columns and the length of the value come first.
            onValue(Encoding.ASCII.GetString(message[(HeaderLength + sizeof(short) + sizeof(int))..]));
        }
        else if (type is 'N' or 'S' or 'A' || (type == 'E' && FindField(message[HeaderLength..], 'V') == "FATAL"))
        {
            toClient.Write(message);
        }

        return type == 'Z';
    }

    private static double GetMilliseconds(Match duration)
    {
        var factor = duration.Groups["unit"].Value switch
        {
            "us" => 0.001,
            "s" => TimeSpan.MillisecondsPerSecond,
            "min" => TimeSpan.MillisecondsPerMinute,
            "h" => TimeSpan.MillisecondsPerHour,
            "d" => TimeSpan.MillisecondsPerDay,
            _ => 1,
        };
        return double.TryParse(duration.Groups["number"].ValueSpan, CultureInfo.InvariantCulture, out var number) ? number * factor : 0;
    }

    [GeneratedRegex(Duration, RegexOptions.ExplicitCapture)]
    private static partial Regex Value();

    [GeneratedRegex(
        PostgresError.StatementStart
        + $@"((RE)?SET\s+((LOCAL|SESSION)\s+)?lock_timeout\s*(=|TO)?|SELECT\s+set_config\s*\(\s*'lock_timeout'\s*,)\s*'?({Duration})?",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Assignment();
}
