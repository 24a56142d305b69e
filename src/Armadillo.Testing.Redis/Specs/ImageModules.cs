using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Redis.Specs;

/// <summary>
/// Finds the modules that the entry points of the official images load. The entry points themselves cannot run the server: those of Redis
/// and Valkey switch to a user who cannot read the private files of the instance, and that of Redis Stack ignores its arguments.
/// </summary>
internal static class ImageModules
{
    /// <summary>Prints each module with its arguments: those of Redis 8, of Valkey's bundle, and of Redis Stack in its order.</summary>
    private const string Script = """
        for file in /usr/local/lib/redis/modules/*.so; do [ -f "$file" ] && [ -s "$file" ] && [ -x "$file" ] && echo "$file"; done
        for file in /usr/lib/valkey/*.so; do [ -f "$file" ] && echo "$file"; done
        stack=/opt/redis-stack/lib
        list() { [ -f "$stack/$1.so" ] && echo "$stack/$1.so $2"; }
        list rediscompat
        list redisearch "${REDISEARCH_ARGS:-MAXSEARCHRESULTS 10000 MAXAGGREGATERESULTS 10000}"
        list redisgraph "$REDISGRAPH_ARGS"
        list redistimeseries "$REDISTIMESERIES_ARGS"
        list rejson "$REDISJSON_ARGS"
        list redisbloom "$REDISBLOOM_ARGS"
        list redisgears "v8-plugin-path $stack/libredisgears_v8_plugin.so $REDISGEARS_ARGS"
        exit 0
        """;

    public static ProgramQuestion Question { get; } = new("/bin/sh", "-c", Script) { IsOptional = true };

    /// <summary>Returns the arguments that load the modules.</summary>
    /// <param name="answer">The answer to <see cref="Question"/>. An image without a shell has no such entry point either.</param>
    /// <param name="userTexts">The arguments and settings of the spec. A server that loads a module twice does not start.</param>
    public static IEnumerable<string> GetArguments(ProgramAnswer answer, IReadOnlyList<string> userTexts) =>
        from line in answer.ExitCode == 0 ? answer.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries) : []
        let words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
        let fileName = words[0][words[0].LastIndexOf('/')..]
        where !userTexts.Any(text => text.Contains(fileName, StringComparison.Ordinal))
        from argument in words.Prepend("--loadmodule")
        select argument;
}
