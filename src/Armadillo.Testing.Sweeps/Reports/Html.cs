using System.Net;

namespace Armadillo.Testing.Sweeps;

/// <summary>Writes the elements of a page. Text from the application stays text.</summary>
internal static class Html
{
    public static string Encode(string text) => WebUtility.HtmlEncode(text);

    public static string Element(string name, string text, string? style = null) =>
        $"<{name}{(style is null ? "" : $" class=\"{style}\"")}>{Encode(text)}</{name}>";

    /// <summary>Returns HTML that is shown after a click on its title.</summary>
    public static string Fold(string title, string html, bool isOpen = false) =>
        $"<details{(isOpen ? " open" : "")}>{Element("summary", title)}\n{html}</details>\n";
}
