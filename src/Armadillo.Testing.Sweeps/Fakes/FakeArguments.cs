using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Records;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Sweeps;

/// <summary>The arguments of a call as fields. Objects are read without their getters, which may load data or use up a stream.</summary>
internal sealed class FakeArguments
{
    private const int MaxFields = 500;
    private const int MaxDepth = 12;

    private readonly TestCode _code;

    /// <summary>The objects that contain the present one.</summary>
    private readonly HashSet<object> _parents = new(ReferenceEqualityComparer.Instance);

    private int _visitCount;

    public FakeArguments(TestCode code, MethodInfo method, object?[] values)
    {
        _code = code;
        HasCode = values.Any(value => value is Delegate);
        foreach (var (parameter, value) in method.GetParameters().Zip(values))
        {
            var name = parameter.Name ?? $"argument {parameter.Position + 1}";
            try
            {
                Read(name, value, secretName: null);
            }
            catch (Exception)
            {
                // Another thread may be changing a collection, and the call must go on.
                Unreadable ??= name;
            }
        }
    }

    public List<Field> Fields { get; } = [];

    /// <summary>The first argument or member that could not be read; null when all could.</summary>
    public string? Unreadable { get; private set; }

    /// <summary>Whether the fake gets a delegate, which it may run or drop.</summary>
    public bool HasCode { get; }

    /// <returns>Null unless it is a single value.</returns>
    private static string? Format(object value) => value switch
    {
        string text => text.Length > ContentBuffer.Capacity ? Format(Encoding.UTF8.GetBytes(text)) : text,
        byte[] bytes => Format(bytes.AsSpan()),
        ReadOnlyMemory<byte> bytes => Format(bytes.Span),
        DateTime or DateTimeOffset or DateOnly or TimeOnly => ((IFormattable)value).ToString("O", CultureInfo.InvariantCulture),
        Enum or bool or Uri or Type or System.Text.Json.JsonElement => value.ToString(),
        Exception => value.GetType().Name,
        IFormattable number when value.GetType() is { IsValueType: true, Namespace: "System" } =>
            number.ToString(format: null, CultureInfo.InvariantCulture),
        _ => null,
    };

    private static string Format(ReadOnlySpan<byte> bytes)
    {
        var content = new ContentBuffer();
        content.Append(bytes);
        return content.ToString();
    }

    /// <summary>Any other sequence may be lazy.</summary>
    private static bool IsInMemory(Type type) => type.IsArray || type.IsDefined(typeof(CompilerGeneratedAttribute))
        ? type.IsAssignableTo(typeof(ICollection))
        : type.Namespace?.StartsWith("System.Collections", StringComparison.Ordinal) == true;

    /// <summary>The field of a property is called <c>&lt;Name&gt;k__BackingField</c>.</summary>
    private static string GetName(FieldInfo field) => field.Name.TrimStart('<', '_').Split('>')[0];

    private void Read(string path, object? value, string? secretName)
    {
        if (value is CancellationToken || (value is not null && _parents.Contains(value)))
        {
            return;
        }

        if (++_visitCount > MaxFields || _parents.Count > MaxDepth)
        {
            Unreadable ??= Field.ToColumn(path);
        }
        else if (value is null)
        {
            Fields.Add(new Field(path, null));
        }
        else if (Format(value) is { } text)
        {
            // A report recognizes a secret by the last name of its field, which a member of a secret lacks.
            Fields.Add(new Field(path, secretName is null ? text : PossibleSecrets.Hide(secretName, text)));
        }
        else
        {
            _parents.Add(value);
            ReadParts(path, value, secretName ?? (SecretNames.IsSecret(path) ? path : null));
            _parents.Remove(value);
        }
    }

    private void ReadParts(string path, object value, string? secretName)
    {
        if (value is IEnumerable items && IsInMemory(value.GetType()))
        {
            foreach (var (index, item) in items.Cast<object?>().Take(MaxFields).Index())
            {
                Read($"{path}[{index}]", item, secretName);
            }
        }
        else if (value is not (IEnumerable or Stream) && ListFields(value.GetType()) is { } fields)
        {
            // The key of a dictionary's entry names its value.
            var key = fields.Find(field => field.Name == "key")?.GetValue(value) as string;
            foreach (var field in fields)
            {
                var isSecretEntry = field.Name == "value" && SecretNames.IsSecret(key ?? "");
                Read($"{path}.{GetName(field)}", field.GetValue(value), isSecretEntry ? key : secretName);
            }
        }
        else
        {
            Unreadable ??= Field.ToColumn(path);
        }
    }

    /// <returns>Null for a type of a library that is more than plain data.</returns>
    private List<FieldInfo>? ListFields(Type type)
    {
        const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;
        var fields = new List<FieldInfo>();

        // A proxy for lazy loading derives from its entity.
        for (var owner = type.Assembly.IsDynamic ? type.BaseType : type; owner is not null; owner = owner.BaseType)
        {
            fields.InsertRange(0, owner.GetFields(Declared));
        }

        var isPlain = type.Name == typeof(KeyValuePair<,>).Name || type.IsAssignableTo(typeof(ITuple))
            || fields.TrueForAll(field => field.IsPublic || field.Name[0] == '<' || _code.IsOfUser(field.DeclaringType!.Assembly));
        return isPlain ? [.. fields.DistinctBy(GetName)] : null;
    }
}
