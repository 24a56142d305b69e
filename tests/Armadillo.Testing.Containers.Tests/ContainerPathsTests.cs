namespace Armadillo.Testing.Containers.Tests;

public sealed class ContainerPathsTests
{
    private const string Topology = @"C:\Users\Jürgen O'Neil (x86)\Temp\armadillo-shop";

    private readonly ContainerPaths _paths = new(Topology, [@"D:\My Keys\tls.pem"]);

    [Theory]
    [InlineData(Topology, "/armadillo-shop")]
    [InlineData(Topology + @"\db\My Scripts\a.sql", "/armadillo-shop/db/My Scripts/a.sql")]
    [InlineData(@"D:\My Keys\tls.pem", "/host/D/My Keys/tls.pem")]
    [InlineData(Topology + @"-2\db", Topology + @"-2\db")]
    [InlineData("/var/lib/data", "/var/lib/data")]
    public void A_path_of_Windows_becomes_one_of_Linux(string path, string expected) => Assert.Equal(expected, _paths.Map(path));

    [Theory]
    [InlineData($@"--socket={Topology}\db\tmp/s", "--socket=/armadillo-shop/db/tmp/s")]
    [InlineData($@"cp '{Topology}\a' {Topology}\b\c; printf '\n'", @"cp '/armadillo-shop/a' /armadillo-shop/b/c; printf '\n'")]
    [InlineData($@"{Topology}\a:{Topology}\b", "/armadillo-shop/a:/armadillo-shop/b")]
    [InlineData(@"--ssl.keyfile=D:\My Keys\tls.pem", "--ssl.keyfile=/host/D/My Keys/tls.pem")]
    [InlineData(@"D:\My Keys\tls.pem.old DOMAIN\user", @"D:\My Keys\tls.pem.old DOMAIN\user")]
    public void Only_the_paths_in_a_text_change(string text, string expected) => Assert.Equal(expected, _paths.MapText(text));

    [Theory]
    [InlineData("/tmp/shop/db/copy/tmp/shop/a.sql", "/shop/db/copy/tmp/shop/a.sql")]
    [InlineData("/shop/db/copy/tmp/shop/a.sql", "/shop/db/copy/tmp/shop/a.sql")]
    [InlineData("/host/etc/keys/a.pem /etc/keys/a.pem", "/host/etc/keys/a.pem /host/etc/keys/a.pem")]
    [InlineData("-D/tmp/shop/db file:///tmp/shop/a /key=/tmp/shop/b", "-D/shop/db file:///shop/a /key=/shop/b")]
    public void A_root_in_the_middle_of_another_path_stays(string text, string expected) =>
        Assert.Equal(expected, new ContainerPaths("/tmp/shop", ["/etc/keys"]).MapText(text));
}
