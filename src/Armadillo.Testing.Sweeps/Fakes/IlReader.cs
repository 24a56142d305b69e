using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Armadillo.Testing.Sweeps;

/// <summary>Decodes the body of a method (ECMA-335, partition III).</summary>
internal static class IlReader
{
    private const byte TwoBytePrefix = 0xFE;

    private static readonly Dictionary<short, OpCode> _codes =
        typeof(OpCodes).GetFields().Select(field => field.GetValue(null)).OfType<OpCode>().ToDictionary(code => code.Value);

    /// <summary>Returns the instructions of a method, or of its state machine if it has one; none when it cannot be loaded.</summary>
    public static IlInstruction[] Read(MethodBase method) => TryLoad(() => Decode(FindStateMachine(method) ?? method)) ?? [];

    /// <summary>Returns null for metadata that cannot be loaded. Code that never runs may refer to an assembly that is missing.</summary>
    public static T? TryLoad<T>(Func<T> load)
        where T : class?
    {
        try
        {
            return load();
        }
        catch (Exception e)
            when (e is IOException or TypeLoadException or MissingMemberException or BadImageFormatException or ArgumentException)
        {
            return null;
        }
    }

    private static MethodInfo? FindStateMachine(MethodBase method)
    {
        var type = method.GetCustomAttribute<StateMachineAttribute>(inherit: false)?.StateMachineType;
        if (type is { IsGenericTypeDefinition: true })
        {
            type = type.MakeGenericType([.. method.DeclaringType!.GetGenericArguments(), .. GetTypeArguments(method)]);
        }

        return type?.GetMethod(nameof(IAsyncStateMachine.MoveNext), BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);
    }

    private static Type[] GetTypeArguments(MethodBase method) => method.IsGenericMethod ? method.GetGenericArguments() : [];

    private static IlInstruction[] Decode(MethodBase method)
    {
        using var body = new MemoryStream(method.GetMethodBody()?.GetILAsByteArray() ?? []);
        using var reader = new BinaryReader(body);
        var instructions = new List<IlInstruction>();
        while (body.Position < body.Length)
        {
            var first = reader.ReadByte();
            var code = _codes[first == TwoBytePrefix ? (short)((first << 8) | reader.ReadByte()) : first];
            var operand = ReadOperand(reader, code.OperandType);
            if (code.OperandType == OperandType.InlineSwitch)
            {
                body.Position += operand * sizeof(int);
            }

            var member = code.OperandType == OperandType.InlineMethod ? TryLoad(() => Resolve(method, operand)) : null;
            var isCast = code == OpCodes.Castclass || code == OpCodes.Isinst || code == OpCodes.Unbox_Any;
            var castType = isCast ? TryLoad(() => Resolve(method, operand) as Type) : null;
            instructions.Add(new IlInstruction(code, member, castType));
        }

        return [.. instructions];
    }

    private static MemberInfo? Resolve(MethodBase method, int token) =>
        method.Module.ResolveMember(token, method.DeclaringType?.GetGenericArguments(), GetTypeArguments(method));

    private static int ReadOperand(BinaryReader reader, OperandType type) => type switch
    {
        OperandType.InlineNone => 0,
        OperandType.ShortInlineBrTarget or OperandType.ShortInlineI => reader.ReadSByte(),
        OperandType.ShortInlineVar => reader.ReadByte(),
        OperandType.InlineVar => reader.ReadUInt16(),
        OperandType.InlineI8 or OperandType.InlineR => (int)reader.ReadInt64(),
        _ => reader.ReadInt32(),
    };
}
