using Armadillo.Testing.Kits.Tests.OwnExtensions;
using Armadillo.Testing.MariaDb;

#pragma warning disable IDE0161 // The test must import the user's namespace beside that of the kit.
namespace Armadillo.Testing.Kits.Tests
{
    public sealed class OwnQueryHelperTests
    {
        [Fact]
        public async Task An_extension_method_of_the_user_wins_over_that_of_the_kit() =>
            Assert.Equal("SELECT 1 on shop", await new TestMariaDb("shop", "not a connection string").ExecuteAsync("SELECT 1", []));
    }
}

namespace Armadillo.Testing.Kits.Tests.OwnExtensions
{
    internal static class TestMariaDbExtensions
    {
        public static Task<string> ExecuteAsync(
            this TestMariaDb database, string sql, IReadOnlyList<object?>? parameters = null, CancellationToken token = default) =>
            Task.FromResult($"{sql} on {database.Name}");
    }
}
