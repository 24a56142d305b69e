using System.Data;
using System.Diagnostics;
using System.Reflection;

namespace Armadillo.Testing.RunOnce;

/// <summary>The most that a call can do to the data of a server, in ascending order.</summary>
internal enum ServerEffect
{
    None,
    StartsApplication,
    MayWrite,
}

/// <summary>Classifies the methods of .NET and of packages, whose code is not read. An unknown method may write.</summary>
internal static class ServerEffects
{
    private static readonly string[] _hostingNamespaces =
        ["Microsoft.AspNetCore.Mvc.Testing", "Microsoft.AspNetCore.TestHost", "Microsoft.Extensions.Hosting"];

    private static readonly string[] _writingNamespaces = ["System.Data", "System.Net", "System.IO"];

    private static readonly string[] _localNamespaces =
    [
        "System", "Microsoft.AspNetCore.Hosting", "Microsoft.Extensions.Configuration", "Microsoft.Extensions.DependencyInjection",
        "Microsoft.Extensions.Logging",
    ];

    public static ServerEffect Of(MethodBase method)
    {
        if (method is not MethodInfo { DeclaringType: { } type })
        {
            return ServerEffect.None;
        }

        if (IsIn(type, _hostingNamespaces))
        {
            return ServerEffect.StartsApplication;
        }

        var isAccessor = method.IsSpecialName;
        var startsFixture = type.Assembly == typeof(ServerEffects).Assembly && method.Name == "StartAsync";
        if (isAccessor || startsFixture || OnlyConnectsOrReads(type, method))
        {
            return ServerEffect.None;
        }

        var runsUnknownCode = type.IsAssignableTo(typeof(Delegate)) || type == typeof(MethodBase) || type == typeof(Process);
        var mayWrite = runsUnknownCode || IsIn(type, _writingNamespaces) || !IsIn(type, _localNamespaces);
        return mayWrite ? ServerEffect.MayWrite : ServerEffect.None;
    }

    private static bool OnlyConnectsOrReads(Type type, MethodBase method)
    {
        if (type.IsAssignableTo(typeof(IDbConnection)))
        {
            return method.Name is "Open" or "OpenAsync";
        }

        return type == typeof(Path) || (type == typeof(File) && method.Name.StartsWith("Read", StringComparison.Ordinal));
    }

    private static bool IsIn(Type type, string[] namespaces) =>
        Array.Exists(namespaces, name => $"{type.Namespace}.".StartsWith($"{name}.", StringComparison.Ordinal));
}
