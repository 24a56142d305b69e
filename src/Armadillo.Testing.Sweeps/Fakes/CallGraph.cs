using System.Reflection;

namespace Armadillo.Testing.Sweeps;

/// <summary>Follows calls through the user's own assemblies. It is not thread-safe.</summary>
internal sealed class CallGraph
{
    /// <summary>Ends a search through generic methods that instantiate themselves without end. The nearest methods come first.</summary>
    private const int MaxMethods = 5000;

    private static readonly string? _libraryName = typeof(Topology).Assembly.GetName().Name;

    private readonly Dictionary<Assembly, bool> _userAssemblies = [];
    private readonly Dictionary<MethodBase, IlInstruction[]> _bodies = [];

    public bool IsUserCode(MemberInfo member)
    {
        var assembly = member.Module.Assembly;
        if (!_userAssemblies.TryGetValue(assembly, out var isUsers))
        {
            _userAssemblies[assembly] = isUsers = IsUserAssembly(assembly);
        }

        return isUsers;
    }

    /// <summary>Returns the instructions of a method of the user; none for any other method.</summary>
    public IlInstruction[] Read(MethodBase method)
    {
        if (!_bodies.TryGetValue(method, out var body))
        {
            _bodies[method] = body = IsUserCode(method) ? IlReader.Read(method) : [];
        }

        return body;
    }

    /// <summary>Returns the instructions of a method, and of all methods of the user that it can call.</summary>
    public IEnumerable<IlInstruction> ReadWithCallees(MethodBase method) => FindReachable(method).SelectMany(Read);

    /// <summary>A build copies the symbols of projects to its output, but not those of packages.</summary>
    private static bool IsUserAssembly(Assembly assembly)
    {
        var isLibrary = assembly.EntryPoint is null && assembly.GetName().Name?.StartsWith("Armadillo.", StringComparison.Ordinal) is true;
        if (isLibrary || assembly.IsDynamic)
        {
            return false;
        }

        return File.Exists(Path.ChangeExtension(assembly.Location, ".pdb"))
            || Array.Exists(assembly.GetReferencedAssemblies(), reference => reference.Name == _libraryName);
    }

    private List<MethodBase> FindReachable(MethodBase start)
    {
        HashSet<MethodBase> seen = [start];
        List<MethodBase> found = [start];
        for (var index = 0; index < found.Count && found.Count < MaxMethods; index++)
        {
            var callees = Read(found[index]).Select(instruction => instruction.Member).OfType<MethodBase>();
            found.AddRange(callees.Where(IsUserCode).Where(seen.Add));
        }

        return found;
    }
}
