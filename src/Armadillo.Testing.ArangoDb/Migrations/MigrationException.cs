using System.Globalization;

namespace Armadillo.Testing.ArangoDb.Migrations;

/// <summary>A migration cannot be read, or has failed. The message begins with its file and line.</summary>
internal sealed class MigrationException(string message, Exception? innerException = null) : Exception(message, innerException)
{
    /// <summary>Returns a place in a file as messages name it, for example <c>data/books.json, line 7</c>.</summary>
    public static string Locate(string file, int line) => string.Create(CultureInfo.InvariantCulture, $"{file}, line {line}");
}
