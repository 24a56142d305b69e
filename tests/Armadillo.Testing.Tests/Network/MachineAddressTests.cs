using System.Net;
using Armadillo.Testing.Network;

namespace Armadillo.Testing.Tests.Network;

public sealed class MachineAddressTests
{
    private static readonly (IPAddress, bool)[] _addresses =
    [
        (IPAddress.Loopback, false),
        (IPAddress.Parse("169.254.3.4"), true),
        (IPAddress.Parse("198.51.100.1"), false),
        (IPAddress.Parse("fe80::1"), true),
        (IPAddress.Parse("192.0.2.7"), true),
        (IPAddress.Parse("2001:db8::7"), true),
    ];

    [Theory]
    [InlineData("0.0.0.0", "192.0.2.7", "127.0.0.1")]
    [InlineData("::", "2001:db8::7", "::1")]
    public void All_interfaces_stand_for_the_one_that_leads_to_other_machines(string any, string expected, string withoutNetwork)
    {
        Assert.Equal(expected, MachineAddress.Choose(IPAddress.Parse(any), _addresses).ToString());
        Assert.Equal(withoutNetwork, MachineAddress.Choose(IPAddress.Parse(any), _addresses[..2]).ToString());
    }

    [Fact]
    public void Any_other_address_stands_for_itself() => Assert.Equal("127.0.0.2", MachineAddress.Find("127.0.0.2"));
}
