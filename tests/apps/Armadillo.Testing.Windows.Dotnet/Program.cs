// Usage: dotnet ASSEMBLY [ARGUMENTS]. Runs the assembly in this process, and ignores its runtime configuration.
using System.Reflection;
using System.Runtime.Loader;

var path = Path.GetFullPath(args[0]);
var dependencies = new AssemblyDependencyResolver(path);
AssemblyLoadContext.Default.Resolving += (context, name) =>
    dependencies.ResolveAssemblyToPath(name) is { } file ? context.LoadFromAssemblyPath(file) : null;
AppContext.SetData("APP_CONTEXT_BASE_DIRECTORY", Path.GetDirectoryName(path) + Path.DirectorySeparatorChar);

var assembly = AssemblyLoadContext.Default.LoadFromAssemblyPath(path);
Assembly.SetEntryAssembly(assembly);
object[] parameters = assembly.EntryPoint!.GetParameters().Length == 0 ? [] : [args[1..]];
return assembly.EntryPoint.Invoke(null, BindingFlags.DoNotWrapExceptions, null, parameters, null) as int? ?? Environment.ExitCode;
