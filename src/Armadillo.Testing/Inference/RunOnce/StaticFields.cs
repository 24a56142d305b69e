using System.Reflection;
using System.Reflection.Emit;

namespace Armadillo.Testing.Inference;

/// <summary>Reads static fields without running the initializer of their class, which may need what a set-up has yet to do.</summary>
internal static class StaticFields
{
    private static readonly Func<nint, bool>? _isClassInitialized = CompileCheck();

    /// <summary>Returns whether the initializer of a class has completed. On a runtime that does not tell, it is assumed.</summary>
    public static bool IsInitialized(Type type) =>
        type.TypeInitializer is null || _isClassInitialized is null || _isClassInitialized(type.TypeHandle.Value);

    /// <summary>Returns the value of a field; null until its class is initialized.</summary>
    public static object? Peek(FieldInfo field)
    {
        try
        {
            return field.DeclaringType is { ContainsGenericParameters: false } type && IsInitialized(type) ? field.GetValue(null) : null;
        }
        catch (Exception e) when (e is TypeInitializationException or TargetInvocationException)
        {
            // The test framework reports why the class cannot be initialized.
            return null;
        }
    }

    /// <summary>.NET has no public API for this. The members are those of <c>RuntimeHelpers.CoreCLR.cs</c> in dotnet/runtime.</summary>
    private static Func<nint, bool>? CompileCheck()
    {
        var data = Type.GetType("System.Runtime.CompilerServices.MethodTable")?.GetField("AuxiliaryData");
        var isInitialized = data?.FieldType.GetElementType()?.GetProperty("IsClassInited", typeof(bool))?.GetMethod;
        if (data is null || isInitialized is null)
        {
            return null;
        }

        var method = new DynamicMethod(nameof(IsInitialized), typeof(bool), [typeof(nint)], typeof(StaticFields), skipVisibility: true);
        var code = method.GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Ldfld, data);
        code.Emit(OpCodes.Call, isInitialized);
        code.Emit(OpCodes.Ret);
        return method.CreateDelegate<Func<nint, bool>>();
    }
}
