using System.ComponentModel;

namespace Armadillo.Testing.ForeignServers;

/// <summary>Where a value in the configuration of an application comes from.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ValueOrigin
{
    /// <summary>A source of the application, such as a file or an environment variable.</summary>
    Application,

    /// <summary>A source of the application, whose value the fixture or a test has replaced.</summary>
    Replaced,

    /// <summary>The fixture or a test.</summary>
    Test,

    /// <summary>Any source. The fixture allows the server that the value leads to.</summary>
    Allowed,

    /// <summary>No source. The fixture allows this address under any key.</summary>
    AllowedAddress,
}
