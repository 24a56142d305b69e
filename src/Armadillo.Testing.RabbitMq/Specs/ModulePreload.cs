namespace Armadillo.Testing.RabbitMq.Specs;

/// <summary>
/// Loads the broker's modules in one batch before it boots. It loads them anyway, but one by one, and Erlang before version 26 then looks
/// for each in up to a hundred directories. See https://www.erlang.org/doc/apps/kernel/code.html#ensure_modules_loaded/1.
/// </summary>
internal static class ModulePreload
{
    /// <summary>Unlike RabbitMQ's own variables, it comes before the argument that boots the broker.</summary>
    private const string Variable = "ERL_AFLAGS";

    /// <summary>The variable also reaches the helper that starts the port mapper, which has no argument <c>-rabbit</c>.</summary>
    private const string Expression = """
        catch code:ensure_modules_loaded([list_to_atom(filename:basename(File, ".beam")) ||
            erlang:system_info(otp_release) < "26", init:get_argument(rabbit) =/= error,
            Name <- [rabbit, rabbit_common, rabbitmq_management, rabbitmq_management_agent, amqp_client, ra, mnesia, compiler],
            File <- filelib:wildcard("*.beam", filename:join(code:lib_dir(Name), "ebin"))]).
        """;

    public static KeyValuePair<string, string> GetVariable() =>
        new(Variable, $"{Environment.GetEnvironmentVariable(Variable)} -eval '{Expression.ReplaceLineEndings(" ")}'".TrimStart());
}
