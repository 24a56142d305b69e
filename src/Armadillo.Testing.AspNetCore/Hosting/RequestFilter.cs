using Armadillo.Testing.Fixtures;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace Armadillo.Testing.AspNetCore.Hosting;

/// <summary>
/// Ties each request to the fixture. <c>PreserveExecutionContext</c> would also give it the transaction and the culture of the test.
/// </summary>
internal sealed class RequestFilter(WrappedFixture servers) : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        application.Use(handleAsync => context => servers.RunRequestAsync(() => handleAsync(context)));
        next(application);
    };
}
