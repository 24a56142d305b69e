using System.Globalization;
using System.Text;
using Armadillo.Testing.Protocols.Injection;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>
/// Runs a script so that it fails at the command at which the server would refuse it. Once a script has written, the server lets it finish.
/// See <c>scriptVerifyOOM</c> and <c>scriptVerifyWriteCommandAllow</c> in Redis's script.c.
/// </summary>
internal static class ScriptTrial
{
    /// <summary>Hides the global <c>redis</c>. It becomes a part of the first line, so that errors keep their line numbers.</summary>
    private const string Guard = $$"""
        local redis = (function(real, refuses)
            local hasWritten = false
            local function call(name, ...)
                local command = string.upper(name)
                local isRefused = refuses[command]
                if isRefused == nil then isRefused = refuses[command .. '|' .. string.upper(tostring((...)))] end
                if isRefused and not hasWritten then error('{{ReplyInjection.Marker}}') end
                hasWritten = hasWritten or isRefused ~= nil
                return real.call(name, ...)
            end
            return setmetatable({ call = call }, { __index = real })
        end)
        """;

    /// <summary>Returns the flags of a script that declares them, and which the server refuses as a whole; null for others.</summary>
    public static CommandTraits? FindDeclaredTraits(ErrorSite site)
    {
        if (FindScript(site)?.Split('\n', 2)[0].Split(' ', '=', ',', '\r') is not ["#!lua", .. var flags])
        {
            return null;
        }

        var writes = !flags.Contains("no-writes");
        return new CommandTraits("EVAL", writes, NeedsMemory: writes && !flags.Contains("allow-oom"), RunsWhileLoading: false);
    }

    /// <returns>Null if the text or the flags of commands are unknown, or if the script could catch the error unnoticed.</returns>
    public static ReplyInjection? TryCreate(ErrorSite site, string error, Func<CommandTraits, bool> refuses)
    {
        if (FindScript(site) is not { } script || script.StartsWith('#') || script.Contains("pcall", StringComparison.Ordinal))
        {
            return null;
        }

        var writes = ((RedisReader)site.Reader).Protocol.Commands.Listed.Where(command => command.Writes)
            .Select(command => $"[ [==[{command.Name}]==] ] = {(refuses(command) ? "true" : "false")}").ToList();
        if (writes.Count == 0)
        {
            return null;
        }

        // Valkey has a second name for the same table.
        var guarded = $"{Guard.ReplaceLineEndings(" ")}(redis, {{ {string.Join(", ", writes)} }}); local server = redis; {script}";
        var load = new Command("SCRIPT", "LOAD", Encoding.Latin1.GetBytes(script));
        var run = new Command(["EVAL", Encoding.Latin1.GetBytes(guarded), .. ReadWords(site.Bytes.Span).Skip(2)]);
        return new ReplyInjection(error, load, run) { LetsServerDecide = true };
    }

    private static string? FindScript(ErrorSite site) => site.Request switch
    {
        RedisRequest { Command: "EVALSHA", Argument: { } hash } => ((RedisReader)site.Reader).Protocol.Scripts.Find(hash),
        RedisRequest { Command: "EVAL", Argument: not null } when site.Bytes.Span[0] == '*' =>
            Encoding.Latin1.GetString(ReadWords(site.Bytes.Span)[1]),
        _ => null,
    };

    private static List<byte[]> ReadWords(ReadOnlySpan<byte> command)
    {
        var words = new List<byte[]>();
        var rest = command[(command.IndexOf((byte)'\n') + 1)..];
        while (!rest.IsEmpty)
        {
            var start = rest.IndexOf((byte)'\n') + 1;
            var length = int.Parse(rest[1..start], CultureInfo.InvariantCulture);
            words.Add(rest.Slice(start, length).ToArray());
            rest = rest[(start + length + "\r\n".Length)..];
        }

        return words;
    }
}
