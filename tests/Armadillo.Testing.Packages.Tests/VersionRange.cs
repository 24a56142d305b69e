using Armadillo.Testing.Commands;

namespace Armadillo.Testing.Packages.Tests;

/// <summary>A row of docs/reference/platforms.md. Tests take their versions from there, so the manual promises what is tested.</summary>
internal sealed record VersionRange(string Name, string Oldest, string Newest)
{
    public static IReadOnlyList<VersionRange> All { get; } =
    [
        .. from line in File.ReadLines(Path.Combine(Checkout.Root, "docs", "reference", "platforms.md"))
           where line.StartsWith('|')
           let cells = line.Split('|').Select(cell => cell.Trim(' ', '`', '*')).ToList()
           where char.IsAsciiDigit(cells[2][0])
           select new VersionRange(cells[1], cells[2], cells[3]),
    ];

    public static VersionRange Of(string name) => All.Single(range => range.Name == name);
}
