using System.Text;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>Finds the databases of the commands that are sent to <c>admin</c>, and write elsewhere.</summary>
internal static class CommandNamespaces
{
    /// <summary>The type and the name of the field in each item of <c>nsInfo</c>.</summary>
    private static ReadOnlySpan<byte> NamespaceField => "\u0002ns\0"u8;

    /// <param name="command">The name of the command.</param>
    /// <param name="fields">Its fields.</param>
    /// <param name="bytes">The message, or the end of a long one. Drivers put the namespaces after the operations.</param>
    public static string[] ListDatabases(string command, OrderedDictionary<string, object> fields, ReadOnlySpan<byte> bytes)
    {
        if (command == "renameCollection")
        {
            return [GetDatabase(fields[command]), GetDatabase(fields.GetValueOrDefault("to"))];
        }

        if (command != "bulkWrite")
        {
            return [];
        }

        var databases = new HashSet<string>();
        while (bytes.IndexOf(NamespaceField) is >= 0 and var start && start + NamespaceField.Length + sizeof(int) < bytes.Length)
        {
            bytes = bytes[(start + NamespaceField.Length + sizeof(int))..];
            databases.Add(Encoding.UTF8.GetString(bytes[..Math.Max(0, bytes.IndexOfAny(".\0"u8))]));
        }

        return [.. databases];
    }

    private static string GetDatabase(object? fullName) => $"{fullName}".Split('.')[0];
}
