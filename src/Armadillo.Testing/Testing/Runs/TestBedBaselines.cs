using Armadillo.Testing.Baselines;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>Connects a test bed to its baselines, which belong to a higher layer.</summary>
internal static class TestBedBaselines
{
    extension(TestBed testBed)
    {
        public BaselineStore Baselines => testBed.Services.GetRequiredService<BaselineStore>();
    }
}
