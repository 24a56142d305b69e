using System.ComponentModel;

namespace Armadillo.Testing.Kits;

/// <summary>
/// The code that asks a kit for an isolated resource. While one test has a server to itself, other classes may be setting up on it, and
/// tests may be using it through a static field; the reset must leave their resources alone.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ResourceOwner
{
    private static readonly AsyncLocal<ResourceOwner?> _current = new();

    private readonly bool _isSetUp;
    private volatile bool _hasEnded;

    private ResourceOwner(string? test, bool isSetUp) => (Test, _isSetUp) = (test, isSetUp);

    /// <summary>The owner of what the calling code creates; <see langword="null"/> when that is not known.</summary>
    public static ResourceOwner? Current
    {
        get
        {
            var owner = _current.Value;
            while (owner is { _hasEnded: true })
            {
                owner = owner.Successor;
            }

            return owner;
        }
    }

    /// <summary>The display name of the test; <see langword="null"/> for code outside of tests.</summary>
    public string? Test { get; }

    /// <summary>
    /// Whether this is the set-up of a class, which may still be filling its resources. They can join the baseline when its fixture gets
    /// a test with exclusive access.
    /// </summary>
    public bool IsSettingUp => _isSetUp && !_hasEnded;

    /// <summary>The isolated resources that the constructor of the test has asked for; none outside of tests.</summary>
    public IReadOnlyList<object> Resources { get; internal set; } = [];

    /// <summary>Whether this is <c>OnStartedAsync</c> of a fixture.</summary>
    internal bool IsFixture => Test is null && !_isSetUp;

    /// <summary>The owner that takes its place when it has ended; null for none.</summary>
    internal ResourceOwner? Successor { get; set; }

    internal static ResourceOwner ForTest(string test) => new(test, isSetUp: false);

    internal static ResourceOwner ForSetUp() => new(test: null, isSetUp: true);

    /// <summary>Returns the owner for <c>OnStartedAsync</c>, beside which no test runs.</summary>
    internal static ResourceOwner ForFixture() => new(test: null, isSetUp: false);

    /// <summary>Makes this the owner for the caller and everything that it calls.</summary>
    internal void Enter() => _current.Value = this;

    internal void End()
    {
        _hasEnded = true;
        Resources = [];
    }
}
