using System.Globalization;
using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>Names the servers or connections among which a test spreads its clients.</summary>
internal static class ServerNames
{
    private const int MaxLength = 60;

    /// <summary>Returns the name of an item, or its position if it has no text or one that may be a connection string.</summary>
    public static string Get<T>(IReadOnlyList<T> items, int index)
    {
        var name = items[index] switch
        {
            Instance instance => instance.Name,
            Uri { IsAbsoluteUri: true } address => address.Authority,
            HttpClient { BaseAddress: { } address } => address.Authority,
            string text => text,
            { } item when ValueShapes.HasOwnText(item.GetType()) => ValueText.Format(item),
            _ => "",
        };
        if (name.Length is 0 or > MaxLength || name.AsSpan().ContainsAny('=', '@'))
        {
            return string.Create(CultureInfo.InvariantCulture, $"server {index + 1} of {items.Count}");
        }

        return name;
    }
}
