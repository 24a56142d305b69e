using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Armadillo.FailurePoints;

/// <summary>
/// Marks the places at which a test can make the application throw, wait or crash. They do nothing unless a test host has started the
/// process or runs in it.
/// </summary>
/// <remarks>Under a test host, reaching a point costs one loopback request, whether or not the point is set.</remarks>
public static class FailPoint
{
    private const string Switch = "Armadillo.FailurePoints.IsSupported";

    private static readonly TestHostClient? _client = IsSupported ? TestHostClient.FromEnvironment() : null;

    /// <summary>Takes the place of the client when the tests run in this process.</summary>
    private static Func<string, CancellationToken, Task<string>>? _localHost;

    [FeatureSwitchDefinition(Switch)]
    private static bool IsSupported => Switches.IsSupported;

    private static bool IsActive => IsSupported && (_client is not null || _localHost is not null);

    /// <summary>Marks a failure point, and performs the action that a test has set for it.</summary>
    /// <param name="name">The name by which tests set the point.</param>
    /// <param name="cancellationToken">Cancels a delay or a pause.</param>
    /// <returns>The value that a test has set for the point, or <see langword="null"/>.</returns>
    /// <exception cref="FailPointException">A test has made the point throw.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ValueTask<string?> HitAsync(string name, CancellationToken cancellationToken = default) =>
        IsSupported && IsActive ? AskAsync(name, cancellationToken) : default;

    /// <summary>Marks a failure point, and performs the action that a test has set for it. A delay or a pause blocks the thread.</summary>
    /// <inheritdoc cref="HitAsync"/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static string? Hit(string name) => IsSupported && IsActive ? Ask(name) : null;

    /// <summary>Armadillo.Testing calls this by reflection, so that neither package depends on the other.</summary>
    /// <returns>Whether the points work; not when the feature switch has removed them.</returns>
    internal static bool Attach(Func<string, CancellationToken, Task<string>> host)
    {
        _localHost = host;
        return IsSupported;
    }

    private static string? Ask(string name) => Obey(
        _localHost is { } host ? host(name, CancellationToken.None).GetAwaiter().GetResult() : _client!.Ask(name, name));

    private static async ValueTask<string?> AskAsync(string name, CancellationToken cancellationToken) =>
        Obey(await (_localHost?.Invoke(name, cancellationToken) ?? _client!.AskAsync(name, cancellationToken)).ConfigureAwait(false));

    private static string? Obey(string response) => TestHostClient.Parse(response) switch
    {
        (TestHostClient.Throw, var message) => throw new FailPointException(message),
        (TestHostClient.Return, var value) => value,
        _ => null,
    };

    /// <summary>A class of its own, so that the switch is read once and before the client is created.</summary>
    private static class Switches
    {
        public static readonly bool IsSupported = !AppContext.TryGetSwitch(Switch, out var isOn) || isOn;
    }
}
