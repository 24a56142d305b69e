namespace Armadillo.Testing.Protocols;

/// <summary>Finds the plain statements between the conditions and loops of procedural SQL.</summary>
internal static class SqlBlocks
{
    /// <summary>Returns the position of a statement's verb, behind words such as <c>BEGIN IF … THEN</c>.</summary>
    /// <param name="words">The tokens between two semicolons, with keywords in upper case.</param>
    public static int FindStart(string[] words)
    {
        var start = 0;
        while (true)
        {
            var skipped = words.AsSpan(start) switch
            {
                ["<", "<", _, ">", ">", ..] => 5,
                [_, ":", not ("=" or ":"), ..] => 2,
                ["BEGIN" or "NOT" or "ATOMIC" or "ELSE" or "LOOP" or "REPEAT" or "EXCEPTION" or "(", ..] => 1,
                ["DECLARE", "BEGIN", ..] => 2,
                ["IF" or "ELSIF" or "ELSEIF" or "CASE" or "WHEN", ..] and var rest => rest.IndexOf("THEN") + 1,
                ["FOR" or "FOREACH" or "WHILE", ..] and var rest => rest.IndexOfAny("LOOP", "DO") + 1,
                _ => 0,
            };
            if (skipped == 0)
            {
                return start;
            }

            start += skipped;
        }
    }
}
