using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;

namespace Armadillo.Testing.Applications;

/// <summary>Finds the names of connection strings in compiled code: <c>configuration.GetConnectionString("Shop")</c> and <c>configuration["ConnectionStrings:Shop"]</c>.</summary>
internal static class ConnectionStringNames
{
    private const string Section = "ConnectionStrings:";
    private const byte LoadString = 0x72;
    private const byte Call = 0x28;
    private const int InstructionLength = 5;

    public static IReadOnlyList<string> Find(string assemblyPath)
    {
        using var file = new PEReader(File.OpenRead(assemblyPath));
        if (!file.HasMetadata)
        {
            return [];
        }

        var reader = file.GetMetadataReader();
        var getters = reader.MemberReferences.Where(handle => reader.StringComparer.Equals(reader.GetMemberReference(handle).Name, "GetConnectionString"))
            .Select(handle => MetadataTokens.GetToken(handle)).ToHashSet();
        var names = new List<string>();
        foreach (var method in reader.MethodDefinitions.Select(reader.GetMethodDefinition).Where(method => method.RelativeVirtualAddress != 0))
        {
            var code = file.GetMethodBody(method.RelativeVirtualAddress).GetILContent().AsSpan();
            for (var index = 0; index + InstructionLength <= code.Length; index++)
            {
                if (code[index] != LoadString || BitConverter.ToInt32(code[(index + 1)..]) is var token && token >> 24 != 0x70)
                {
                    continue;
                }

                var next = code[(index + InstructionLength)..];
                var isName = next.Length >= InstructionLength && next[0] == Call && getters.Contains(BitConverter.ToInt32(next[1..]));
                if (ReadText(reader, token) is { } text && (isName || text.StartsWith(Section, StringComparison.OrdinalIgnoreCase)))
                {
                    names.Add(isName ? text : text[Section.Length..]);
                }
            }
        }

        return names;
    }

    private static string? ReadText(MetadataReader reader, int token)
    {
        // What looks like an instruction may be a part of another one.
        var offset = token & 0xFFFFFF;
        return offset < reader.GetHeapSize(HeapIndex.UserString) ? reader.GetUserString(MetadataTokens.UserStringHandle(offset)) : null;
    }
}
