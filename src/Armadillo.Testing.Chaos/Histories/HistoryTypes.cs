namespace Armadillo.Testing.Chaos.Histories;

/// <summary>Checks the type arguments with which a test asks for the history of a workload.</summary>
internal static class HistoryTypes
{
    /// <exception cref="InvalidOperationException">The history has other types.</exception>
    public static void Require<TInput, TOutput>(Type historyType)
    {
        if (historyType != typeof(History<TInput, TOutput>))
        {
            throw new InvalidOperationException(
                $"The workload records a {GetName(historyType)}, not a {GetName(typeof(History<TInput, TOutput>))}.");
        }
    }

    private static string GetName(Type type) =>
        type.IsGenericType ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GenericTypeArguments.Select(GetName))}>" : type.Name;
}
