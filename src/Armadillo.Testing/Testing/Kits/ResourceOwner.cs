using System.ComponentModel;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.Kits;

/// <summary>
/// The code that asks a kit for an isolated resource. While one test has a server to itself, other classes may be setting up on it, and
/// tests may be using it through a static field; the reset must leave their resources alone.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ResourceOwner
{
    private readonly bool _isSetUp;
    private volatile bool _hasEnded;

    private ResourceOwner(string? test, bool isSetUp) => (Test, _isSetUp) = (test, isSetUp);

    /// <summary>The owner of what the calling code creates; <see langword="null"/> when that is not known.</summary>
    public static ResourceOwner? Current
    {
        get
        {
            var context = CallerContext.Current;
            var owner = (ResourceOwner?)context.Owner;
            if (owner is { _hasEnded: true, Test: not null })
            {
                // Another test may have followed.
                owner = (ResourceOwner?)context.Test?.Owner;
            }

            return owner is { _hasEnded: false } ? owner : null;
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

    internal static ResourceOwner ForTest(string test) => new(test, isSetUp: false);

    internal static ResourceOwner ForSetUp() => new(test: null, isSetUp: true);

    /// <summary>Returns the owner for <c>OnStartedAsync</c>, beside which no test runs.</summary>
    internal static ResourceOwner ForFixture() => new(test: null, isSetUp: false);

    /// <summary>Makes this the owner for the caller and everything that it calls.</summary>
    internal void Enter() => CallerContext.Current = CallerContext.Current with { Owner = this };

    internal void End()
    {
        _hasEnded = true;
        Resources = [];
    }
}
