using System.Reflection;
using System.Runtime.Loader;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Loads the embedded assembly that knows ASP.NET Core, and adds its middleware to web applications.</summary>
internal static class CaptureAssembly
{
    private const string WebEnvironment = "Microsoft.AspNetCore.Hosting.IWebHostEnvironment";

    private static readonly Lazy<MethodInfo> _add = new(static () =>
    {
        var sweeps = typeof(CaptureAssembly).Assembly;
        using var image = sweeps.GetManifestResourceStream("armadillo-request-capture.dll")!;
        var assembly = AssemblyLoadContext.GetLoadContext(sweeps)!.LoadFromStream(image);
        return assembly.GetType("Armadillo.Testing.RequestCapture.CaptureFilter", throwOnError: true)!.GetMethod("Add")!;
    });

    /// <summary>Does nothing for an application without a web server.</summary>
    /// <param name="services">The services of the application.</param>
    /// <param name="observeAsync">Gets the function that passes a request on to the application, and calls it at most once.</param>
    public static void AddMiddleware(IServiceCollection services, Func<Func<Task<CapturedRequest>>, Task> observeAsync)
    {
        if (services.Any(service => service.ServiceType.FullName == WebEnvironment))
        {
            _add.Value.Invoke(null, BindingFlags.DoNotWrapExceptions, binder: null, [services, observeAsync], culture: null);
        }
    }
}
