using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Armadillo.Testing.Xunit.Framework;

/// <summary>
/// A test framework that runs the test cases of another one in scopes. Created by xUnit, which uses only the first attribute of an assembly
/// that names a framework. Packages such as Reqnroll.xUnit generate one that the user never sees.
/// </summary>
internal sealed class ScopingFramework(IMessageSink diagnostics) : ITestFramework
{
    private ITestFramework? _inner;
    private ISourceInformationProvider? _sourceInformation;
    private string? _setUpProblem;

    public ISourceInformationProvider SourceInformationProvider
    {
        set
        {
            _sourceInformation = value;
            _inner?.SourceInformationProvider = value;
        }
    }

    public ITestFrameworkDiscoverer GetDiscoverer(IAssemblyInfo assembly) => GetInner(assembly).GetDiscoverer(assembly);

    public ITestFrameworkExecutor GetExecutor(AssemblyName assemblyName)
    {
        var assembly = Assembly.Load(assemblyName);
        var inner = GetInner(Reflector.Wrap(assembly));
        var executor = inner.GetExecutor(assemblyName);
        return new ScopingExecutor(executor, assembly, diagnostics, inner.GetDiscoverer) { SetUpProblem = _setUpProblem };
    }

    public void Dispose() => _inner?.Dispose();

    private ITestFramework GetInner(IAssemblyInfo assembly)
    {
        if (_inner is not null)
        {
            return _inner;
        }

        var named = assembly.GetCustomAttributes(typeof(ArmadilloTestFrameworkAttribute)).FirstOrDefault()
            ?.GetNamedArgument<Type>(nameof(ArmadilloTestFrameworkAttribute.Inner));
        var others = assembly.GetCustomAttributes(typeof(ITestFrameworkAttribute)).Select(FindFramework).OfType<Type>()
            .Where(other => other != typeof(ScopingFramework)).ToList();
        var type = named ?? others.FirstOrDefault() ?? typeof(XunitTestFramework);
        if (others.Find(other => !type.IsAssignableTo(other)) is { } displaced)
        {
            _setUpProblem = $"An assembly attribute names the test framework {displaced}, which does not run, because {type} does. "
                + $"Remove that attribute, or write [assembly: ArmadilloTestFramework(Inner = typeof({displaced}))].";
        }

        _inner = (ITestFramework)Activator.CreateInstance(type, type.GetConstructor([typeof(IMessageSink)]) is null ? [] : [diagnostics])!;
        if (_sourceInformation is not null)
        {
            _inner.SourceInformationProvider = _sourceInformation;
        }

        return _inner;
    }

    private Type? FindFramework(IAttributeInfo attribute)
    {
        if (attribute.GetCustomAttributes(typeof(TestFrameworkDiscovererAttribute)).FirstOrDefault() is not { } discoverer)
        {
            return null;
        }

        return ExtensibilityPointFactory.GetTestFrameworkTypeDiscoverer(diagnostics, discoverer)?.GetTestFrameworkType(attribute);
    }
}
