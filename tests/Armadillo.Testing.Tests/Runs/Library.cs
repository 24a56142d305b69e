using Armadillo.Testing.Adapters;
using Armadillo.Testing.Runs;
using Armadillo.Testing.Scenarios;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Runs;

/// <summary>A shelf that begins with an atlas.</summary>
internal class Library : ShelfFixture
{
    public static AssemblyRun CreateRun() => new(static _ => { }) { Warn = Assert.Fail };

    public Task AddAsync(string book) => Task.Run(() => Shelf.Add(book));

    public Task AddOnceAsync(string book) => this.OnceAsync(book, _ => AddAsync(book));

    public Task ExpectAsync(params string[] books) => Task.Run(() => Shelf.CheckAndChange(["atlas", .. books]));

    protected override void ConfigureServices(IServiceCollection services)
    {
    }
}
