using System.Diagnostics;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using Armadillo.Testing.ContinuousIntegration;

namespace Armadillo.Testing.CallSites;

/// <summary>What the symbols say about a frame.</summary>
/// <param name="Location">The statement that has begun last; null when it is not known.</param>
/// <param name="IsHidden">Whether the compiler has added the code, as it does after an await and at the end of a using block.</param>
/// <param name="IsGenerated">Whether a tool has written the source.</param>
internal readonly record struct FrameLine(SourceLocation? Location, bool IsHidden, bool IsGenerated)
{
    /// <summary>Whether the statement awaits the task of its callee, or returns it.</summary>
    public bool WaitsForCallee { get; init; }
}

/// <summary>
/// Reads lines from portable symbols. A stack trace would read those of every frame each time, and gives hidden code the line of the
/// statement before it without saying so.
/// </summary>
internal sealed class SourceLines : IDisposable
{
    private static readonly string[] _generatedEndings = [".g.cs", ".g.i.cs", ".generated.cs", ".designer.cs"];

    private readonly Dictionary<Assembly, MetadataReaderProvider?> _symbols = [];
    private readonly Dictionary<CallFrame, FrameLine> _lines = [];
    private readonly Lock _lock = new();
    private bool _isDisposed;

    public FrameLine Get(CallFrame frame)
    {
        lock (_lock)
        {
            if (!_lines.TryGetValue(frame, out var line) && !_isDisposed)
            {
                line = _lines[frame] = Read(frame);
            }

            return line;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            foreach (var symbols in _symbols.Values)
            {
                symbols?.Dispose();
            }
        }
    }

    private static MetadataReaderProvider? Open(string path)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        // This also finds embedded symbols, and refuses those of another build.
        using var image = new PEReader(File.OpenRead(path));
        image.TryOpenAssociatedPortablePdb(path, file => File.Exists(file) ? File.OpenRead(file) : null, out var symbols, out _);
        return symbols;
    }

    private static bool IsGeneratedFile(string file) => file.Replace('\\', '/').Contains("/obj/", StringComparison.Ordinal)
        || _generatedEndings.Any(ending => file.EndsWith(ending, StringComparison.OrdinalIgnoreCase));

    /// <summary>
    /// In a Release build, the offset of a frame may be that of an earlier statement: the runtime only notes those that begin with an
    /// empty evaluation stack, and it merges equal calls. Neither reaches across an await.
    /// </summary>
    private static bool IsExact(CallFrame frame, List<SequencePoint> points)
    {
        var index = points.FindLastIndex(point => point.Offset <= frame.Offset);
        if (index < 0 || points[index].IsHidden)
        {
            return false;
        }

        return points.Count(point => !point.IsHidden) == 1 || Awaits(frame, points);
    }

    /// <summary>In a Debug build, the closing brace is the last statement of a method.</summary>
    private static bool ReturnsTask(CallFrame frame, List<SequencePoint> points)
    {
        var isAwaitable = (frame.Method.Definition as MethodInfo)?.ReturnType.GetMethod(nameof(Task.GetAwaiter)) is not null;
        var later = points.FindAll(point => !point.IsHidden && point.Offset > frame.Offset);
        return isAwaitable && later.TrueForAll(point => point.StartLine == point.EndLine && point.EndColumn == point.StartColumn + 1);
    }

    private static bool Awaits(CallFrame frame, List<SequencePoint> points)
    {
        var index = points.FindLastIndex(point => point.Offset <= frame.Offset);
        if (!frame.Method.IsStateMachine || index + 1 == points.Count || points[index + 1] is not { IsHidden: true } next)
        {
            return false;
        }

        // An await begins with hidden code that asks the awaiter whether it has completed.
        var code = frame.Method.Definition!.GetMethodBody()!.GetILAsByteArray().AsSpan(next.Offset);
        return code is [(byte)ILOpCode.Ldloca_s, _, (byte)ILOpCode.Call, ..];
    }

    private FrameLine Read(CallFrame frame)
    {
        var method = frame.Method.Definition!;
        var assembly = method.Module.Assembly;
        if (!_symbols.TryGetValue(assembly, out var symbols))
        {
            symbols = _symbols[assembly] = Open(assembly.Location);
        }

        if (symbols is null)
        {
            return default;
        }

        var reader = symbols.GetMetadataReader();
        var points = reader.GetMethodDebugInformation(MetadataTokens.MethodDefinitionHandle(method.MetadataToken)).GetSequencePoints();
        if (!points.Any())
        {
            // The compiler has written the whole method, such as the one that starts a state machine.
            return new FrameLine(Location: null, IsHidden: true, IsGenerated: true);
        }

        var line = default(FrameLine);
        foreach (var point in points.TakeWhile(point => point.Offset <= frame.Offset))
        {
            if (point.IsHidden)
            {
                line = line with { IsHidden = true };
                continue;
            }

            var file = reader.GetString(reader.GetDocument(point.Document).Name);
            line = new FrameLine(new SourceLocation(file, point.StartLine), IsHidden: false, IsGeneratedFile(file));
        }

        line = line with { WaitsForCallee = Awaits(frame, [.. points]) || ReturnsTask(frame, [.. points]) };
        var isOptimized = assembly.GetCustomAttribute<DebuggableAttribute>() is not { IsJITOptimizerDisabled: true };
        return isOptimized && !IsExact(frame, [.. points]) ? line with { Location = null } : line;
    }
}
