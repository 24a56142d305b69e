using System.Reflection;

namespace Armadillo.TestSupport.Discovery;

/// <summary>What the attributes of a test, of its class and of its project say about it.</summary>
/// <param name="type">The class, which may have inherited the method.</param>
/// <param name="method">The test.</param>
public sealed class TestMarks(Type type, MethodInfo method)
{
    public bool IsRepetition => Has<MatrixOnlyAttribute>();

    public bool IsSlow => Has<SlowAttribute>();

    /// <summary>Whether <c>./test.sh</c> runs it. That never depends on what is installed.</summary>
    public bool IsBasic => !IsSlow && !IsRepetition && !Needs.Any()
        && type.Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Any(entry => entry is { Key: "TestTier", Value: "Basic" });

    public IEnumerable<string> Needs
    {
        get
        {
            var ofProject = type.Assembly.GetCustomAttributes<NeedsAttribute>()
                .Where(needs => type.FullName!.Contains(needs.In, StringComparison.Ordinal) && !Has<NeedsNoServerAttribute>());
            return method.GetCustomAttributes<NeedsAttribute>()
                .Concat(type.GetCustomAttributes<NeedsAttribute>())
                .Concat(ofProject)
                .SelectMany(needs => needs.Prerequisites);
        }
    }

    private bool Has<TAttribute>() => method.IsDefined(typeof(TAttribute)) || type.IsDefined(typeof(TAttribute));
}
