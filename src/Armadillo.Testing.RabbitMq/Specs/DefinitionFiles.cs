using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.Kits;
using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Specs;

/// <summary>Reads exported definitions as editors and shells save them. The server accepts only strict JSON in plain UTF-8.</summary>
internal static class DefinitionFiles
{
    private static readonly JsonDocumentOptions _options =
        new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip, AllowDuplicateProperties = false };

    /// <summary>Returns the file, or the JSON files of the directory in the order of their import; none when there is neither.</summary>
    public static IReadOnlyList<string> Find(string? path) =>
        Directory.Exists(path) ? [.. Directory.GetFiles(path, "*.json").Order(StringComparer.Ordinal)] : File.Exists(path) ? [path] : [];

    /// <summary>Returns the content of all files, with their lists joined.</summary>
    /// <exception cref="SpecException">A file cannot be read, or has something else than definitions.</exception>
    public static JsonObject Read(string path)
    {
        var all = new JsonObject();
        foreach (var (section, value) in Find(path).SelectMany(ReadFile))
        {
            all[section] = value is JsonArray items && all[section] is JsonArray earlier
                ? new JsonArray([.. earlier.Concat(items).Select(item => item!.DeepClone())])
                : value?.DeepClone();
        }

        return all;
    }

    private static JsonObject ReadFile(string path)
    {
        string problem;
        try
        {
            var text = TextFile.Read(path).TrimEnd('\x1a');
            if (JsonNode.Parse(text, documentOptions: _options) is JsonObject content && content.All(IsWellFormed))
            {
                return content;
            }

            problem = "it must be an object with lists such as \"queues\", whose items have text as their names.";
        }
        catch (InvalidDataException e)
        {
            throw new SpecException("RabbitMQ", [$"The definitions cannot be read: {e.Message}"], e);
        }
        catch (JsonException e)
        {
            // The message may quote the file, which can contain passwords.
            problem = e.LineNumber is { } line ? $"line {line + 1} is not valid JSON." : "an object has the same property twice.";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            problem = e.Message;
        }

        throw new SpecException("RabbitMQ", [$"The definitions in '{path}' cannot be read: {problem}"]);
    }

    private static bool IsWellFormed(KeyValuePair<string, JsonNode?> section)
    {
        string[] texts = ["name", "vhost", "user", "password", "password_hash", "hashing_algorithm"];
        return section.Value is JsonArray items
            ? items.All(item => item is JsonObject && texts.All(name => item[name]?.GetValueKind() is null or JsonValueKind.String))
            : !DefinitionImport.Sections.Contains(section.Key);
    }
}
