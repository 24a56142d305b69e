using Armadillo.ArangodEmulator.Users;

namespace Armadillo.ArangodEmulator.Tests.Users;

/// <summary>The rules of "Permission Resolution" and "System Collections" in the manual of 3.12.</summary>
public sealed class PermissionResolutionTests
{
    [Theory]
    [InlineData("", "shop", "none")]
    [InlineData("_system=ro", "shop", "ro")]
    [InlineData("_system=ro *=rw", "shop", "rw")]
    [InlineData("_system=rw *=none", "shop", "rw")]
    [InlineData("_system=rw shop=none", "shop", "none")]
    [InlineData("_system=rw", "*", "none")]
    [InlineData("shop=ro shop/*=none", "shop/orders", "ro")]
    [InlineData("shop=ro shop/*=rw", "shop/orders", "rw")]
    [InlineData("shop=ro */*=rw", "shop/orders", "rw")]
    [InlineData("shop=ro _system=rw", "shop/orders", "rw")]
    [InlineData("shop=rw shop/orders=none", "shop/orders", "none")]
    [InlineData("shop=ro shop/*=rw", "shop/_graphs", "ro")]
    [InlineData("_system=rw", "_system/_users", "none")]
    public void A_specific_grant_wins_and_otherwise_the_highest_default(string grants, string scope, string expected)
    {
        var user = User.Of("ann", []);
        foreach (var grant in grants.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static text => text.Split('=', '/')))
        {
            user = user.With(grant[0], grant[^1], grant.Length == 3 ? grant[1] : null);
        }

        var names = scope.Split('/');

        Assert.Equal(expected, names.Length == 1 ? user.Level(names[0]) : user.Level(names[0], names[1]));
    }
}
