namespace Armadillo.Testing.Redis.Specs;

/// <summary>Reads the options of a server's command line.</summary>
internal static class ServerArguments
{
    /// <summary>Returns the position of the last <c>--replicaof</c>; negative when there is none.</summary>
    public static int FindReplicaOf(List<string> arguments) =>
        arguments.FindLastIndex(argument => IsOption(argument, "--replicaof") || IsOption(argument, "--slaveof"));

    /// <summary>Returns the port after <c>--replicaof</c>, whether host and port are one argument or two.</summary>
    public static string? FindPrimaryPort(List<string> arguments) => FindReplicaOf(arguments) is var index and >= 0
        ? arguments.Skip(index + 1).SelectMany(argument => argument.Split(' ')).ElementAtOrDefault(1)
        : null;

    /// <summary>Takes a password out of the arguments, which every user of the machine can read. An empty one is none.</summary>
    public static string? RemovePassword(List<string> arguments, string option)
    {
        string? password = null;
        while (arguments.FindIndex(argument => IsOption(argument, option)) is var index and >= 0 && index + 1 < arguments.Count)
        {
            password = arguments[index + 1];
            arguments.RemoveRange(index, 2);
        }

        return password is "" ? null : password;
    }

    private static bool IsOption(string argument, string option) => argument.Equals(option, StringComparison.OrdinalIgnoreCase);
}
