using System.Data;
using System.Data.Common;
using System.Diagnostics;
using System.Reflection;

namespace Armadillo.Testing.CompiledCode;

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

    private static readonly string[] _writingNamespaces = ["System.Data", "System.Net"];

    private static readonly string[] _localNamespaces =
    [
        "System", "Microsoft.AspNetCore.Hosting", "Microsoft.Extensions.Configuration", "Microsoft.Extensions.DependencyInjection",
        "Microsoft.Extensions.Logging", "Microsoft.VisualStudio.TestTools", "NUnit", "TUnit", "Xunit",
        "AutoFixture", "AutoMapper", "Bogus", "FluentAssertions", "Moq", "Newtonsoft.Json", "NLog", "NSubstitute", "Serilog",
    ];

    private static readonly string[] _offlineAssemblies =
    [
        "System.Collections", "System.Linq", "System.Memory", "System.Numerics", "System.Runtime", "System.Security", "System.Text",
        "System.Threading",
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
        if (isAccessor || startsFixture || OnlyConfigures(type, method) || OnlyConnectsOrReads(type, method))
        {
            return ServerEffect.None;
        }

        var runsUnknownCode = type.IsAssignableTo(typeof(Delegate)) || type == typeof(MethodBase) || type == typeof(Process);
        var writesFile = type == typeof(File) || type.IsAssignableTo(typeof(Stream));
        var isUnknown = !IsIn(type, _localNamespaces) && !HasNoWayToServer(method);
        var mayWrite = runsUnknownCode || writesFile || IsIn(type, _writingNamespaces) || isUnknown;
        return mayWrite ? ServerEffect.MayWrite : ServerEffect.None;
    }

    /// <summary>
    /// Returns whether a function gets only plain values, and its package references nothing with which to reach a server. Between two
    /// writes of a client that is not traced, nothing else shows that a password hash has written nothing.
    /// </summary>
    private static bool HasNoWayToServer(MethodBase method)
    {
        var getsOnlyValues = method.GetParameters().Select(parameter => parameter.ParameterType)
            .All(type => type.IsPrimitive || type.IsEnum || type == typeof(string));
        return method is { IsStatic: true, IsGenericMethod: false }
            && getsOnlyValues
            && method.Module.Assembly.GetReferencedAssemblies().All(reference => IsIn(reference.Name, _offlineAssemblies));
    }

    /// <summary>Returns whether a method configures a serializer, or belongs to a builder of options or of a data source.</summary>
    private static bool OnlyConfigures(Type type, MethodBase method)
    {
        var receiver = method.IsStatic && method.GetParameters() is [var first, ..] ? first.ParameterType : type;
        return type.Namespace?.Contains(".Bson.Serialization", StringComparison.Ordinal) is true
            || receiver.IsAssignableTo(typeof(DbConnectionStringBuilder))
            || receiver.Name.Contains("DbContextOptionsBuilder", StringComparison.Ordinal)
            || receiver.Name.EndsWith("DataSourceBuilder", StringComparison.Ordinal);
    }

    private static bool OnlyConnectsOrReads(Type type, MethodBase method)
    {
        if (method.Name is "Dispose" or "DisposeAsync" || type.Namespace == "System.Net.Http.Headers")
        {
            return true;
        }

        if (type.IsAssignableTo(typeof(IDbConnection)))
        {
            return method.Name is "Open" or "OpenAsync" or "Close" or "CloseAsync";
        }

        var getsConnection = method.Name is "Connect" or "ConnectAsync" or "CreateConnection" or "CreateConnectionAsync" or "OpenConnection"
            or "OpenConnectionAsync" or "GetDatabase" or "GetCollection";
        if (getsConnection || (method.Name == "Create" && type.IsAssignableTo(typeof(DbDataSource))))
        {
            return true;
        }

        return type.FullName switch
        {
            "Dapper.SqlMapper" => method.Name.Contains("TypeHandler", StringComparison.Ordinal) || method.Name == "SetTypeMap",
            "System.IO.File" => method.Name.StartsWith("Read", StringComparison.Ordinal),
            "Respawn.Respawner" => method.Name == "CreateAsync",
            "Microsoft.EntityFrameworkCore.DbContext" => method.Name == "Set",
            "Microsoft.EntityFrameworkCore.EntityFrameworkQueryableExtensions" =>
                !method.Name.StartsWith("Execute", StringComparison.Ordinal),
            _ => false,
        };
    }

    private static bool IsIn(Type type, string[] namespaces) => IsIn(type.Namespace, namespaces);

    private static bool IsIn(string? name, string[] parents) =>
        Array.Exists(parents, parent => $"{name}.".StartsWith($"{parent}.", StringComparison.Ordinal));
}
