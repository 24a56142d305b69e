using System.Globalization;

namespace Armadillo.Testing.Redis;

/// <summary>Connection strings and URLs.</summary>
internal static class RedisAccess
{
    /// <summary>Returns what a client needs for one of the databases.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Describe(string address, int database, string? password)
    {
        var number = database.ToString(CultureInfo.InvariantCulture);
        var (option, userInfo) = password is null ? ("", "") : ($",password={password}", $":{Uri.EscapeDataString(password)}@");
        yield return new("connectionString", $"{address},defaultDatabase={number},allowAdmin=true{option}");
        yield return new("url", $"redis://{userInfo}{address}/{number}");
        if (password is not null)
        {
            yield return new("password", password);
        }
    }
}
