using Armadillo.TestSupport;
using NUnit.Framework;

namespace Examples;

/// <summary>Does for NUnit what <c>[Needs("postgres")]</c> does in the other projects.</summary>
[SetUpFixture]
public sealed class NeedsPostgres
{
    [OneTimeSetUp]
    public void SkipWithoutServer()
    {
        if (Prerequisites.DescribeMissing(["postgres"]) is { } reason)
        {
            Assert.Ignore(reason);
        }
    }
}
