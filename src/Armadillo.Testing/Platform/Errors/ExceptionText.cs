namespace Armadillo.Testing.Callbacks;

internal static class ExceptionText
{
    /// <summary>Returns the first line of the message, for a sentence that names it as a reason.</summary>
    public static string GetFirstLine(this Exception exception) => exception.Message.ReplaceLineEndings("\n").Split('\n')[0];
}
