using System.Text.RegularExpressions;

namespace Armadillo.Testing.Containers.Compose;

/// <summary>The files of a project as one: merged, with what they extend and include.</summary>
internal sealed partial class ComposeProject
{
    private const string NameVariable = "COMPOSE_PROJECT_NAME";

    private readonly ComposeProblems _problems;
    private readonly string _directory;
    private readonly ComposeVariables _variables;
    private readonly HashSet<string> _openFiles;

    private ComposeProject(string directory, ComposeVariables variables, ComposeProblems problems, HashSet<string> openFiles) =>
        (_directory, _variables, _problems, _openFiles) = (directory, variables, problems, openFiles);

    /// <summary>The content of all files.</summary>
    internal ComposeNode Root { get; private set; } = null!;

    /// <summary>The name of the project.</summary>
    internal string Name { get; private set; } = "";

    /// <summary>Creates the variables of a project: those of the environment, then those of the file <c>.env</c>.</summary>
    internal static ComposeVariables CreateVariables(string directory, ComposeProblems problems)
    {
        var variables = new ComposeVariables(Environment.GetEnvironmentVariable);
        if (Path.Combine(directory, ".env") is var file && File.Exists(file))
        {
            variables.AddFile(file, problems);
        }

        return variables;
    }

    /// <exception cref="SpecException">A file cannot be read.</exception>
    internal static ComposeProject Load(IReadOnlyList<string> files, ComposeVariables variables, ComposeProblems problems)
    {
        var directory = Path.GetDirectoryName(files[0])!;

        // The directory of the test assembly has a name like net11.0, which is no use as a project name.
        var isInOutputDirectory = directory == Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory);
        var nameOfDirectory = isInOutputDirectory ? "compose" : NotInName().Replace(Path.GetFileName(directory).ToLowerInvariant(), "").TrimStart('-', '_');
        var project = new ComposeProject(directory, variables, problems, []);
        var givenName = variables.Find(NameVariable) is { Length: > 0 } fromVariable ? fromVariable : FindName(files, variables);
        project.Name = givenName ?? (nameOfDirectory.Length > 0 ? nameOfDirectory : "compose");
        variables.SetDefault(NameVariable, project.Name);
        project.Root = project.LoadFiles(files);
        return project;
    }

    /// <summary>Reads the name before everything else, because values can refer to it.</summary>
    private static string? FindName(IReadOnlyList<string> files, ComposeVariables variables) => files
        .SelectMany(file => new ComposeFile(new ComposeSource(file, "", variables), new ComposeProblems()).Load())
        .Select(document => document.Find("name")).LastOrDefault(name => name is { Text.Length: > 0 })?.Text;

    private ComposeNode LoadFiles(IReadOnlyList<string> files)
    {
        ComposeNode? root = null;
        foreach (var file in files)
        {
            if (!_openFiles.Add(file))
            {
                throw _problems.CreateException(file, 1, "the file includes itself.");
            }

            foreach (var document in new ComposeFile(new ComposeSource(file, _directory, _variables), _problems).Load())
            {
                if (document.Kind != ComposeKind.Mapping)
                {
                    throw _problems.CreateException(document, "a compose file must be a mapping.");
                }

                var content = AddIncludes(ExtendServices(document));
                root = root is null ? content : ComposeMerge.MergeFiles(root, content);
            }

            _openFiles.Remove(file);
        }

        return root ?? throw _problems.CreateException(files[0], 1, "the file is empty.");
    }

    private ComposeNode ExtendServices(ComposeNode document) => document.Find("services") is { Kind: ComposeKind.Mapping } services
        ? Replace(document, "services", services.CreateMapping(services.Entries.Select(entry => (entry.Key, Extend(document, entry.Value, [entry.Key.Text])))))
        : document;

    /// <summary>Adds what a service extends. Paths in another file stay relative to that file.</summary>
    private ComposeNode Extend(ComposeNode document, ComposeNode service, IReadOnlyList<string> chain)
    {
        if (service.Find("extends") is not { IsNull: false } extends)
        {
            return service;
        }

        var name = extends.IsScalar ? extends.Text : extends.Find("service")?.Text ?? "";
        var (baseDocument, description) = (document, "this file");
        if (extends.Find("file") is { } fileNode)
        {
            var file = ComposeText.GetFullPath(fileNode.Text, fileNode.Source.Directory);
            if (!Exists(fileNode, file))
            {
                return service;
            }

            description = $"'{file}'";
            baseDocument = new ComposeFile(new ComposeSource(file, Path.GetDirectoryName(file)!, _variables), _problems).Load().Aggregate(ComposeMerge.MergeFiles);
        }

        if (baseDocument.Find("services")?.Find(name) is not { } baseService)
        {
            _problems.Add(extends, $"there is no service '{name}' in {description} to extend.");
            return service;
        }

        var key = $"{baseDocument.Source.File}/{name}";
        if (chain.Contains(key) || (baseDocument == document && chain[0] == name))
        {
            throw _problems.CreateException(extends, $"the service '{name}' extends itself.");
        }

        var ownPart = service with { Entries = [.. service.Entries.Where(entry => entry.Key.Text != "extends")] };
        return ComposeMerge.MergeServices(Extend(baseDocument, baseService, [.. chain, key]), ownPart);
    }

    /// <summary>Adds the projects that a file includes. Each has its own directory and variables; a name may be defined once only.</summary>
    private ComposeNode AddIncludes(ComposeNode document)
    {
        if (document.Find("include") is not { } includes)
        {
            return document;
        }

        if (includes.Kind != ComposeKind.List)
        {
            _problems.Add(includes, "include must be a list.");
            return document;
        }

        foreach (var include in includes.Items)
        {
            var paths = include.Find("path") is { } path ? path.IsScalar ? [path] : path.Items : include.IsScalar ? [include] : [];
            if (paths.Count == 0)
            {
                _problems.Add(include, "an include needs a path.");
                continue;
            }

            var files = GetExistingFiles(paths);
            if (files.Count < paths.Count)
            {
                continue;
            }

            var directory = include.Find("project_directory") is { } given ? ComposeText.GetFullPath(given.Text, _directory) : Path.GetDirectoryName(files[0])!;
            var variables = new ComposeVariables(_variables.Find);
            foreach (var file in GetVariableFiles(include, directory))
            {
                variables.AddFile(file, _problems);
            }

            document = Import(document, new ComposeProject(directory, variables, _problems, _openFiles).LoadFiles(files), include);
        }

        return document with { Entries = [.. document.Entries.Where(entry => entry.Key.Text != "include")] };
    }

    private IEnumerable<string> GetVariableFiles(ComposeNode include, string directory)
    {
        if (include.Find("env_file") is not { IsNull: false } given)
        {
            return new[] { Path.Combine(directory, ".env") }.Where(File.Exists);
        }

        return GetExistingFiles(given.IsScalar ? [given] : given.Items);
    }

    private ComposeNode Import(ComposeNode document, ComposeNode included, ComposeNode include)
    {
        foreach (var (kind, content) in included.Entries.Where(entry => entry.Key.Text is "services" or "volumes" or "networks" or "secrets" or "configs" && !entry.Value.IsNull))
        {
            var own = document.Find(kind.Text) is { IsNull: false } existing ? existing : content with { Entries = [] };
            foreach (var (name, value) in content.Entries.Where(entry => own.Find(entry.Key.Text) is { } known && !HaveSameContent(known, entry.Value)))
            {
                _problems.Add(include, $"the included file defines '{name.Text}' of {kind.Text} too, in another way.");
            }

            document = Replace(document, kind.Text, own with { Entries = [.. own.Entries, .. content.Entries.Where(entry => own.Find(entry.Key.Text) is null)] });
        }

        return document;
    }

    private static bool HaveSameContent(ComposeNode one, ComposeNode other) => one.Kind == other.Kind && one.Text == other.Text
        && one.Items.Count == other.Items.Count && one.Items.Zip(other.Items).All(pair => HaveSameContent(pair.First, pair.Second))
        && one.Entries.Count == other.Entries.Count && one.Entries.All(entry => other.Find(entry.Key.Text) is { } value && HaveSameContent(entry.Value, value));

    private static ComposeNode Replace(ComposeNode document, string key, ComposeNode value) => document with
    {
        Entries = document.Find(key) is null
            ? [.. document.Entries, (value.CreateString(key), value)]
            : [.. document.Entries.Select(entry => entry.Key.Text == key ? (entry.Key, value) : entry)],
    };

    private List<string> GetExistingFiles(IReadOnlyList<ComposeNode> paths) =>
        [.. paths.Select(node => (Node: node, File: ComposeText.GetFullPath(node.Text, _directory))).Where(path => Exists(path.Node, path.File)).Select(path => path.File)];

    private bool Exists(ComposeNode node, string file)
    {
        if (File.Exists(file))
        {
            return true;
        }

        _problems.Add(node, $"there is no file '{file}'.");
        return false;
    }

    [GeneratedRegex("[^a-z0-9_-]")]
    private static partial Regex NotInName();
}
