using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>Checks those requirements of a class that its one-time set-up cannot change, so that the set-up need not run in vain.</summary>
internal static class EarlyRequirements
{
    /// <returns>Null when they are met, or cannot be checked now. Each test checks them again.</returns>
    public static async Task<string?> FindSkipReasonAsync(Type testClass, List<TestBed> testBeds)
    {
        foreach (var requirement in TestClasses.GetRequirements(testClass).Where(requirement => requirement.IsCheckedBeforeSetUp))
        {
            try
            {
                var context = new RequirementContext(testBeds.ConvertAll(bed => bed.Topology), testBeds.ConvertAll(bed => bed.Services))
                {
                    IsForAssembly = requirement.IsOnAssembly,
                };
                if (await requirement.FindSkipReasonAsync(context, CancellationToken.None).ConfigureAwait(false) is { } reason)
                {
                    return reason;
                }
            }
            catch (Exception)
            {
                // The set-up may be about to start the servers, or a test of another class may have stopped one.
            }
        }

        return null;
    }
}
