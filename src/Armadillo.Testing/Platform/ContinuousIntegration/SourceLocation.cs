using System.Diagnostics;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Runtime.CompilerServices;

namespace Armadillo.Testing.ContinuousIntegration;

/// <summary>A line in the source of a test.</summary>
/// <param name="File">Path of the file, as the compiler recorded it.</param>
/// <param name="Line">The line, from 1.</param>
internal sealed record SourceLocation(string File, int Line)
{
    /// <summary>The root of the repository in the symbols of deterministic builds.</summary>
    private const string DeterministicRoot = "/_/";

    /// <summary>Finds the line of the test assembly that an exception came through first.</summary>
    public static SourceLocation? Find(Exception exception, Type testClass)
    {
        for (var current = exception; current is not null; current = current.InnerException)
        {
            var frame = new StackTrace(current, fNeedFileInfo: true).GetFrames()
                .FirstOrDefault(frame => frame.GetFileName() is not null && frame.GetMethod()?.Module.Assembly == testClass.Assembly);
            if (frame is not null)
            {
                return new SourceLocation(frame.GetFileName()!, frame.GetFileLineNumber());
            }
        }

        return null;
    }

    /// <summary>Finds the first line of a test method, or of the constructor of its class.</summary>
    public static SourceLocation? Find(Type testClass, string? methodName)
    {
        const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;
        var method = testClass.GetMethods(Declared).FirstOrDefault(method => method.Name == methodName) ?? (MethodBase?)testClass.GetConstructors().FirstOrDefault();

        // The code of an async method is in its state machine.
        method = method?.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType.GetMethod("MoveNext", Declared) ?? method;
        try
        {
            return method is null ? null : Read(method);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or BadImageFormatException)
        {
            return null;
        }
    }

    /// <summary>Returns the path that the repository has the file at.</summary>
    public string GetPathBelow(string? root) => File.StartsWith(DeterministicRoot, StringComparison.Ordinal) ? File[DeterministicRoot.Length..]
        : root is { Length: > 0 } && Path.GetRelativePath(root, File) is var relative && !relative.StartsWith("..", StringComparison.Ordinal) ? relative.Replace('\\', '/')
        : File;

    private static SourceLocation? Read(MethodBase method)
    {
        var assembly = method.Module.Assembly.Location;
        if (assembly.Length == 0)
        {
            return null;
        }

        using var image = new PEReader(System.IO.File.OpenRead(assembly));
        if (!image.TryOpenAssociatedPortablePdb(assembly, path => System.IO.File.Exists(path) ? System.IO.File.OpenRead(path) : null, out var symbols, out _))
        {
            return null;
        }

        using (symbols)
        {
            var reader = symbols!.GetMetadataReader();
            var handle = (MethodDefinitionHandle)MetadataTokens.EntityHandle(method.MetadataToken);
            var first = reader.GetMethodDebugInformation(handle.ToDebugInformationHandle()).GetSequencePoints().FirstOrDefault(point => !point.IsHidden);
            return first.Document.IsNil ? null : new SourceLocation(reader.GetString(reader.GetDocument(first.Document).Name), first.StartLine);
        }
    }
}
