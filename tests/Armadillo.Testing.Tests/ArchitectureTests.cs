using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Armadillo.Testing.Tests;

/// <summary>Checks the dependencies between projects and between the folders of a project (docs/architecture.md).</summary>
[Slow]
public sealed partial class ArchitectureTests
{
    private static readonly string _sources = Path.GetFullPath(Path.Combine(GetThisFilePath(), "../../../src"));

    /// <summary>The layers of the core, from the bottom.</summary>
    private static readonly string[] _layers = ["Platform", "Execution", "Traffic", "Planning", "Runtime", "Testing"];

    private static readonly string _core = Path.Combine(_sources, "Armadillo.Testing");
    private static readonly Lazy<Dictionary<string, Dictionary<string, string>>> _coreUses = new(FindCoreUses);

    [Theory]
    [InlineData("Sweeps Migrations Containers Chaos", "")]
    [InlineData("Xunit XunitV3 XunitV3.Xunit4 NUnit MSTest TUnit AspNetCore Testcontainers", "Sweeps")]
    [InlineData("ArangoDb MongoDb RabbitMq Redis", "Sweeps Containers")]
    [InlineData("Postgres MariaDb", "Sweeps Migrations Containers")]
    public void A_package_references_only_the_core_and_the_listed_ones(string packages, string references)
    {
        var expected = references.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(name => $"Armadillo.Testing.{name}");

        Assert.All(packages.Split(' '), package => Assert.Equal(expected.Prepend("Armadillo.Testing"), ReadReferences(package)));
    }

    [Fact]
    public void The_core_references_no_other_package() => Assert.Equal(
        [],
        typeof(Topology).Assembly.GetReferencedAssemblies().Where(name => name.Name!.StartsWith("Armadillo", StringComparison.Ordinal)));

    /// <summary>A kit can live outside this repository: whatever needs to know it finds what it declares. Examples in comments may name kits.</summary>
    [Fact]
    public void Core_adapters_and_tool_name_no_kit()
    {
        string[] packages = ["Sweeps", "Migrations", "Xunit", "XunitV3", "NUnit", "MSTest", "TUnit", "Tool"];
        var projects = packages.Select(name => $"Armadillo.Testing.{name}").Prepend("Armadillo.Testing");
        string[] extensions = [".cs", ".html", ".targets"];
        var files = projects.SelectMany(project => Directory.EnumerateFiles(Path.Combine(_sources, project), "*", SearchOption.AllDirectories))
            .Select(path => Path.GetRelativePath(_sources, path))
            .Where(path => extensions.Contains(Path.GetExtension(path)) && path.Split(Path.DirectorySeparatorChar)[1] is not ("bin" or "obj")).ToList();

        Assert.True(files.Count > 100, $"Only {files.Count} files were found in {_sources}.");
        Assert.Empty(files.SelectMany(path => File.ReadLines(Path.Combine(_sources, path)).Select(line => Comment().Replace(line, "")).Prepend(Path.GetFileName(path))
            .Where(line => KitNames().IsMatch(line)).Select(line => $"{path}: {line.Trim()}")));
    }

    /// <summary>So that others can write one without this repository.</summary>
    [Fact]
    public void Kits_need_nothing_that_is_internal_to_the_core() => Assert.Equal(
        [
            "Armadillo.Testing.Sweeps", "Armadillo.Testing.Migrations", "Armadillo.Testing.Containers",
            "armadillo", "doomed-host", "Armadillo.Benchmarks",
        ],
        XDocument.Load(Path.Combine(_sources, "Armadillo.Testing", "Armadillo.Testing.csproj")).Descendants("InternalsVisibleTo")
            .Select(friend => friend.Attribute("Include")!.Value).Where(name => !name.EndsWith(".Tests", StringComparison.Ordinal)));

    /// <summary>One place decides about the mode and the owner of files with secrets.</summary>
    [Fact]
    public void Kits_write_private_files_only_with_SecretFile() => Assert.DoesNotContain(
        Directory.GetDirectories(_sources).Where(project => KitNames().IsMatch(Path.GetFileName(project)))
            .SelectMany(project => Directory.EnumerateFiles(project, "*.cs", SearchOption.AllDirectories)).Where(path => !path.Contains("/obj/", StringComparison.Ordinal)),
        path => File.ReadAllText(path).Contains("UnixCreateMode", StringComparison.Ordinal));

    /// <summary>Kits are excluded, because they have no access to the internals of the core.</summary>
    [Fact]
    public void Only_HostPlatform_checks_the_operating_system() => Assert.Equal(
        ["HostPlatform.cs"],
        Directory.GetDirectories(_sources).Where(project => !KitNames().IsMatch(Path.GetFileName(project)))
            .SelectMany(project => Directory.EnumerateFiles(project, "*.cs", SearchOption.AllDirectories))
            .Where(path => !path.Contains("/obj/", StringComparison.Ordinal) && File.ReadAllText(path).Contains("OperatingSystem.Is", StringComparison.Ordinal))
            .Select(Path.GetFileName));

    /// <summary>These are the ways in which .NET calls the library inside a call of the user; see <c>HookBoundary</c>.</summary>
    [Theory]
    [InlineData("AddActivityListener", "HookBoundary StartupHook")]
    [InlineData("IObserver<", "HookBoundary")]
    [InlineData(": EventListener", "ApplicationUse HttpClientCalls SocketConnects")]
    [InlineData("FirstChanceException +=", "CopyExceptions DriverCommands ThrownExceptions")]
    [InlineData("AssemblyLoad +=", "NpgsqlVersions")]
    [InlineData(": IStartupFilter", "CaptureFilter FreePortFilter RequestFilter")]
    [InlineData(": ILoggerProvider", "RecentLog TestOutputLogging")]
    public void Only_the_listed_files_hook_into_the_calls_of_the_user(string hook, string files) => Assert.Equal(
        files.Split(' '),
        Directory.GetDirectories(_sources).SelectMany(FindFiles)
            .Where(path => File.ReadAllText(path).Contains(hook, StringComparison.Ordinal))
            .Select(Path.GetFileNameWithoutExtension).Order(StringComparer.Ordinal));

    [Fact]
    public void The_compiled_code_shows_the_call_of_an_extension_method() =>
        Assert.Contains("Testing/DependencyInjection", _coreUses.Value["Testing/Runs"].Keys);

    /// <summary>Users say what they mean with a declaration. A new entry needs a reason that is not to guess that.</summary>
    [Fact]
    public void Only_the_listed_files_read_IL_stacks_or_private_members()
    {
        var listed = File.ReadLines(Path.Combine(Path.GetDirectoryName(GetThisFilePath())!, "CodeReaders.txt"))
            .Where(line => line is not ("" or ['#', ..])).Select(line => line.Split(": ", 2)).ToList();
        var found = Directory.GetDirectories(_sources).SelectMany(FindFiles)
            .Where(path => CodeReading().IsMatch(CommentsAndStrings().Replace(File.ReadAllText(path), " ")))
            .Select(Path.GetFileNameWithoutExtension).ToList();

        Assert.All(listed, entry => Assert.True(entry is [_, [_, ..]], $"{entry[0]} has no reason."));
        Assert.Empty(found.Except(listed.Select(entry => entry[0])));
        Assert.Empty(listed.Select(entry => entry[0]).Except(found));
    }

    [Fact]
    public void Folders_of_a_project_have_no_circular_dependencies()
    {
        foreach (var project in Directory.GetDirectories(_sources))
        {
            var uses = project == _core ? _coreUses.Value : FindUses(project);
            var cycle = uses.Keys.Select(folder => FindCycle(uses, [folder], visited: [])).FirstOrDefault(cycle => cycle is not null);
            Assert.True(cycle is null, string.Join('\n', cycle ?? []));
        }
    }

    [Fact]
    public void A_cycle_is_found_behind_a_folder_that_two_paths_reach()
    {
        var uses = new Dictionary<string, Dictionary<string, string>>
        {
            ["A"] = new() { ["B"] = "b", ["C"] = "c" },
            ["C"] = new() { ["B"] = "b", ["A"] = "a" },
        };

        Assert.Equal(["A uses C: c", "C uses A: a"], FindCycle(uses, ["A"], visited: []));
    }

    [Fact]
    public void A_layer_of_the_core_uses_no_layer_above_it()
    {
        var uses = _coreUses.Value;

        Assert.All(uses.Keys, folder => Assert.InRange(GetLayer(folder), 0, _layers.Length - 1));
        Assert.Empty(
            from user in uses
            from used in user.Value
            where GetLayer(used.Key) > GetLayer(user.Key)
            select $"{user.Key} uses {used.Key}: {used.Value}");
    }

    [Fact]
    public void A_new_file_has_one_public_type()
    {
        // Files that were released with several.
        string[] known =
        [
            "AgencyChange", "AgencyDiff", "AgencyDump", "AgencyOperation", "AgentConfig", "AlertRaised", "ArangoFixture",
            "ArangoTopology.LogLevels", "Arangod", "ClusterJob", "ConditionContext", "ContainerOptions", "ContainerSpec",
            "CrashOptions", "CrashReport", "Dependency", "HealthSpec", "IAgency", "IApplicationDependency", "InstanceAllocation",
            "InstanceSpec", "LifecycleEvents", "LifecycleOptions", "LogLine", "PostgresApplication", "PostgresDatabase",
            "PostgresInstance", "PostgresInstances", "ProcessExit", "ProcessLaunch", "ProcessStacks", "ProgramQuestion",
            "ReplicatedLogState", "SanitizerReport", "TestOptions", "TopologySpec", "Workspace",
        ];
        var files = Directory.GetDirectories(_sources).SelectMany(FindFiles)
            .Where(path => Declarations().Matches(File.ReadAllText(path)).Where(type => type.Value.StartsWith("public ", StringComparison.Ordinal)).DistinctBy(type => type.Groups["name"].Value).Count() > 1)
            .Select(Path.GetFileNameWithoutExtension);

        Assert.Empty(files.Except(known));
    }

    [Fact]
    public void A_new_file_has_the_name_of_its_public_type()
    {
        // Files that were released with the name of an internal type, or of a group.
        string[] known =
        [
            "HttpCondition", "IServerProcess", "LifecycleEvents", "PostgresStarter", "ProcessLaunch", "ProcessLauncher", "TestServices",
            "TopologyStarter", "WorkspaceRoot",
        ];
        var files =
            from path in Directory.GetDirectories(_sources).SelectMany(FindFiles)
            let name = Path.GetFileName(path).Split('.')[0]
            let types = Declarations().Matches(File.ReadAllText(path))
                .Where(type => type.Value.StartsWith("public ", StringComparison.Ordinal))
            where types.Any() && types.All(type => type.Groups["name"].Value != name)
            select name;

        Assert.Empty(files.Except(known));
    }

    /// <summary>Leaves out a project that is only embedded, such as the second build of the adapter for xUnit v3.</summary>
    private static IEnumerable<string> ReadReferences(string package) =>
        from reference in XDocument.Load($"{_core}.{package}/Armadillo.Testing.{package}.csproj").Descendants("ProjectReference")
        where (string?)reference.Attribute("ReferenceOutputAssembly") != "false"
        select Path.GetFileNameWithoutExtension(reference.Attribute("Include")!.Value);

    /// <summary>Returns one line for each dependency in a cycle back to the first folder, or null.</summary>
    private static IReadOnlyList<string>? FindCycle(
        Dictionary<string, Dictionary<string, string>> uses, IReadOnlyList<string> path, HashSet<string> visited)
    {
        foreach (var next in uses.TryGetValue(path[^1], out var used) ? used.Keys.ToList() : [])
        {
            if (next == path[0])
            {
                return [.. path.Zip([.. path.Skip(1), next], (from, to) => $"{from} uses {to}: {uses[from][to]}")];
            }

            if (visited.Add(next) && FindCycle(uses, [.. path, next], visited) is { } cycle)
            {
                return cycle;
            }
        }

        return null;
    }

    /// <summary>Returns the uses by the symbols of the compiled core. A constant leaves no symbol, because it is inlined.</summary>
    private static Dictionary<string, Dictionary<string, string>> FindCoreUses()
    {
        var declarations =
            from path in FindFiles(_core)
            let code = File.ReadAllText(path)
            from type in Declarations().Matches(code)
            select (
                Name: $"{Namespace().Match(code).Groups["name"].Value}.{type.Groups["name"].Value}",
                Folder: GetFolder(Path.GetRelativePath(_core, path).Split(Path.DirectorySeparatorChar)));
        var folders = declarations.Distinct().ToDictionary(type => type.Name, type => type.Folder, StringComparer.Ordinal);
        var uses = new Dictionary<string, Dictionary<string, string>>(StringComparer.Ordinal);
        foreach (var (user, used) in CompiledReferences.Read(typeof(Topology).Assembly.Location))
        {
            if (folders.TryGetValue(user, out var folder) && folders.TryGetValue(used, out var other) && other != folder)
            {
                uses.TryAdd(folder, new(StringComparer.Ordinal));
                uses[folder].TryAdd(other, $"{used} in {user}");
            }
        }

        return uses;
    }

    /// <summary>Returns for each folder the other folders whose types it uses, with an example.</summary>
    private static Dictionary<string, Dictionary<string, string>> FindUses(string project)
    {
        var files = FindFiles(project).Select(path => (
            Name: Path.GetFileName(path),
            Folder: GetFolder(Path.GetRelativePath(project, path).Split(Path.DirectorySeparatorChar)),
            Code: CommentsAndStrings().Replace(File.ReadAllText(path), " "))).ToList();

        // A name that types of several folders have says nothing.
        var folders = files.SelectMany(file => Declarations().Matches(file.Code).Select(type => (Type: type.Groups["name"].Value, file.Folder))).Distinct()
            .GroupBy(type => type.Type, type => type.Folder).Where(type => type.Count() == 1)
            .ToDictionary(type => type.Key, type => type.Single(), StringComparer.Ordinal);
        var uses = new Dictionary<string, Dictionary<string, string>>(StringComparer.Ordinal);
        foreach (var (name, folder, code) in files)
        {
            foreach (Match word in Words().Matches(code))
            {
                if (folders.TryGetValue(word.Value, out var other) && other != folder && !MemberName().IsMatch(code, word.Index))
                {
                    uses.TryAdd(folder, new(StringComparer.Ordinal));
                    uses[folder].TryAdd(other, $"{word.Value} in {name}");
                }
            }
        }

        return uses;
    }

    /// <summary>The core has its folders in layers, so the layer is part of their names.</summary>
    private static string GetFolder(string[] segments) => segments switch
    {
        [var layer, var folder, _, ..] when _layers.Contains(layer) => $"{layer}/{folder}",
        [var folder, _, ..] => folder,
        _ => "",
    };

    private static int GetLayer(string folder) => Array.IndexOf(_layers, folder.Split('/')[0]);

    private static IEnumerable<string> FindFiles(string project) => Directory.EnumerateFiles(project, "*.cs", SearchOption.AllDirectories)
        .Where(path => Path.GetRelativePath(project, path).Split(Path.DirectorySeparatorChar)[0] is not ("bin" or "obj"));

    private static string GetThisFilePath([CallerFilePath] string path = "") => path;

    [GeneratedRegex("arango|postgres|pgbouncer|redis|rabbitmq|mariadb|mongo", RegexOptions.IgnoreCase)]
    private static partial Regex KitNames();

    [GeneratedRegex(@"NonPublic|nonPublic|UnsafeAccessor|skipVisibility|GetRuntime(Fields|Methods|Properties)|\.DeclaredFields"
        + @"|new (System.Diagnostics.)?StackTrace\(|Environment.StackTrace|GetMethodBody|\b(IlReader|CallGraph|CallStack|StaticFields)\b")]
    private static partial Regex CodeReading();

    [GeneratedRegex(@"^namespace (?<name>[\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Namespace();

    [GeneratedRegex("(?<!:)//.*")]
    private static partial Regex Comment();

    [GeneratedRegex(""""(?s)/\*.*?\*/|"""+.*?"""+|(?-s)//.*|"(?:\\.|[^"\\\n])*"|^using .*"""", RegexOptions.Multiline)]
    private static partial Regex CommentsAndStrings();

    [GeneratedRegex(@"^(?:(?:public|internal|file|static|sealed|abstract|partial|readonly|ref|unsafe) )*(?:class|struct|interface|enum|record(?: class| struct)?|delegate \S+) (?<name>\w+)", RegexOptions.Multiline)]
    private static partial Regex Declarations();

    /// <summary>Matches what has the name of a type without being one: members after their type, named arguments, initializers, members of enums.</summary>
    [GeneratedRegex(
        @"\G(?:(?<=[\w>\]?)]\s)(?<!\b(?:is|as|new|return|case|not|or|await|in)\s)\w+(?=\s*(?:\{\s*(?:get|init|set)|=>|=[^=]|;|,|\)))"
        + @"|\w+(?=\s*(?:=[^=>]|:\s))|(?<=^\s*)\w+\s*,?\s*$)",
        RegexOptions.Multiline)]
    private static partial Regex MemberName();

    [GeneratedRegex(@"(?<![.\w])[A-Z]\w+\b(?!\.[a-z])")]
    private static partial Regex Words();
}
