namespace Armadillo.Testing.Containers.Compose;

/// <summary>The top-level secrets and configs of a project, which services see as files.</summary>
internal sealed class ComposeFiles
{
    private readonly ComposeReader _reader;
    private readonly Dictionary<string, Func<(string? Path, string Content)>> _definitions = new(StringComparer.Ordinal);

    internal ComposeFiles(ComposeReader reader, ComposeNode root)
    {
        _reader = reader;
        foreach (var kind in new[] { "secrets", "configs" })
        {
            if (root.Find(kind) is { } files)
            {
                foreach (var (name, node, definition) in reader.ReadNamedEntries(files, kind))
                {
                    _definitions[$"{kind}/{name}"] = Define(kind, name, node, definition);
                }
            }
        }
    }

    /// <summary>Reads what a service uses: files of this machine to mount, and texts to write into the container.</summary>
    internal IEnumerable<(ContainerMount? Mount, string Target, string Content)> Read(string kind, string service, ComposeNode value)
    {
        foreach (var node in _reader.ReadItems(value, kind))
        {
            var name = node.Kind == ComposeKind.Mapping ? node.Find("source")?.Text ?? "" : _reader.ReadString(node, $"an item of {kind}");
            var target = node.Find("target")?.Text ?? name;
            if (node.Kind == ComposeKind.Mapping)
            {
                foreach (var (key, keyNode, _) in _reader.ReadEntries(node, kind))
                {
                    // The file keeps its owner and mode, as with Compose, which mounts it too.
                    if (key is not ("source" or "target" or "uid" or "gid" or "mode"))
                    {
                        _reader.AddUnsupportedKey(keyNode, $"{kind} of service '{service}'");
                    }
                }
            }

            if (_definitions.TryGetValue($"{kind}/{name}", out var getFile))
            {
                var path = target.StartsWith('/') ? target : $"{(kind == "secrets" ? "/run/secrets" : "")}/{target}";
                var (file, content) = getFile();
                yield return (file is null ? null : new ContainerMount(file, path, IsReadOnly: true), path, content);
            }
            else
            {
                _reader.AddProblem(node, $"service '{service}' uses '{name}', which {kind} at the top level do not define.");
            }
        }
    }

    private Func<(string? Path, string Content)> Define(string kind, string name, ComposeNode node, ComposeNode definition)
    {
        string? path = null;
        string? content = null;
        foreach (var (key, keyNode, value) in _reader.ReadEntries(definition, $"'{name}' of {kind}"))
        {
            switch (key)
            {
                case "file": path = _reader.ReadPath(value); break;
                case "content": content = _reader.ReadString(value, key); break;
                case "environment": content = value.Source.Variables.Find(_reader.ReadString(value, key)) ?? ""; break;
                case "name" or "labels" or "template_driver": break;
                case "external" when !_reader.ReadBoolean(value): break;
                default: _reader.AddUnsupportedKey(keyNode, $"'{name}' of {kind}"); break;
            }
        }

        return () =>
        {
            if (path is null && content is null)
            {
                _reader.AddProblem(node, $"'{name}' of {kind} needs a file, a content or a variable of the environment.");
            }
            else if (path is not null && !File.Exists(path))
            {
                _reader.AddProblem(node, $"there is no file '{path}'.");
            }

            return (path, content ?? "");
        };
    }
}
