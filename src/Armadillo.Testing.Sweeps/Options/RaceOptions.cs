using System.Text.RegularExpressions;
using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.FailurePoints;

/// <summary>How a race sweep runs.</summary>
/// <remarks>
/// <para>
/// <c>SweepRacesAsync</c> takes one action, two different actions, or a list of two to five. They may use one application or several
/// instances of it. In reports, the actions are A, B, C and so on. Statements that A sends in parallel, and consumers of its messages, are
/// <c>A2</c>, <c>A3</c> and so on. A background job that polls is <c>J1</c>.
/// </para>
/// <para>
/// StackExchange.Redis allows fewer orders. It sends all commands over one connection. So while the sweep holds a command of one action,
/// another action can run only one command.
/// </para>
/// <para>
/// An action that does not return within a minute fails the sweep. In the remaining runs, the limit is three times the duration of the
/// slowest action, but at least 10 s.
/// </para>
/// </remarks>
public sealed partial record RaceOptions
{
    internal const string FreeRunsName = "free runs";

    /// <summary>The default limit for the orders with one preemption, which find most races.</summary>
    internal const int DefaultMaxEarlyOrders = 500;

    internal static readonly TimeSpan DefaultTimeBudget = TimeSpan.FromSeconds(20);

    /// <summary>Creates what the actions need, after each reset. Default: nothing.</summary>
    public Func<CancellationToken, Task>? Arrange { get; init; }

    /// <summary>
    /// Further fixtures whose servers the actions use. They are reset, disturbed and compared together with those of the swept fixture,
    /// and need <see cref="ObserveConnectionsAttribute"/> too. Default: the fixtures that the actions turn out to write to.
    /// </summary>
    public IReadOnlyList<ITopologyFixture> OtherFixtures { get; init; } = [];

    /// <summary>How often an order may interrupt an action that could go on, 1 or more. Default: 2.</summary>
    public int MaxPreemptions { get; init; } = 2;

    /// <summary>
    /// The number of orders after which the sweep ends, 3 or more. Default: 200, and 500 while orders with one preemption remain. The sweep
    /// fails if the default leaves out such orders.
    /// </summary>
    public int MaxOrders { get => ChosenMaxOrders ?? 200; init => ChosenMaxOrders = value; }

    /// <summary>
    /// The time after which no further interleaved order begins, multiplied by the option TimeoutMultiplier. The free runs after the first
    /// ten get a quarter more. The undisturbed runs and the serial orders come before it. Default: 20 s, and no limit for the orders with
    /// one preemption.
    /// </summary>
    public TimeSpan? TimeBudget { get; init; }

    /// <summary>How often the actions run freely at the same time, after the scheduled orders; 0 or more. Default: 50.</summary>
    public int FreeRuns { get; init; } = 50;

    /// <summary>
    /// How long a broken invariant is retried after the system has become idle. Default: zero; multiplied by the option TimeoutMultiplier.
    /// </summary>
    public TimeSpan RecoveryTimeout { get; init; }

    /// <summary>
    /// The only order to try after the serial ones, as a failed sweep names it, for example
    /// <c>A first; B before A's UPDATE accounts</c>. It also takes the letters of an order, such as <c>ABBA</c>, which mean another order
    /// when the code gains a query. Default: all.
    /// </summary>
    /// <remarks>
    /// If the statement that it names no longer exists, the sweep tries all orders. The value <c>free runs</c> selects the free runs.
    /// </remarks>
    public string? Only { get; init; }

    /// <inheritdoc cref="SweepOptions.Output"/>
    public Action<string>? Output { get; init; }

    /// <inheritdoc cref="SweepOptions.Ignore"/>
    public IReadOnlyList<string> Ignore { get; init; } = [];

    /// <inheritdoc cref="SweepOptions.Allow"/>
    public SweepFindings Allow { get; init; }

    /// <inheritdoc cref="SweepOptions.Disallow"/>
    public SweepTolerances Disallow { get; init; }

    /// <inheritdoc cref="SweepOptions.SafeToRepeat"/>
    public IReadOnlyList<string> SafeToRepeat { get; init; } = [];

    /// <inheritdoc cref="SweepOptions.IdempotencyHeaders"/>
    public IReadOnlyList<string> IdempotencyHeaders { get; init; } = [];

    /// <inheritdoc cref="SweepOptions.IsRefusal"/>
    public Func<HttpResponseMessage, string, bool>? IsRefusal { get; init; }

    /// <inheritdoc cref="SweepOptions.Invariant"/>
    public Func<CancellationToken, Task>? Invariant { get; init; }

    /// <summary>Null unless the test has set <see cref="MaxOrders"/>.</summary>
    internal int? ChosenMaxOrders { get; private init; }

    internal static bool IsLetters(string only) => Letters().IsMatch(only);

    /// <exception cref="ArgumentException">A value is invalid; the message lists all of them.</exception>
    internal void Validate(string parameter, int actionCount)
    {
        var problems = new List<string>();
        if (MaxPreemptions < 1)
        {
            problems.Add($"{nameof(MaxPreemptions)} is {MaxPreemptions}; it must be 1 or more.");
        }

        if (MaxOrders < 3)
        {
            problems.Add($"{nameof(MaxOrders)} is {MaxOrders}; it must be 3 or more, because two orders are serial.");
        }

        if (RecoveryTimeout < TimeSpan.Zero)
        {
            problems.Add($"{nameof(RecoveryTimeout)} is {RecoveryTimeout}; it must be zero or more.");
        }

        if (TimeBudget <= TimeSpan.Zero)
        {
            problems.Add($"{nameof(TimeBudget)} is {TimeBudget}; it must be more than zero.");
        }

        if (FreeRuns < 0)
        {
            problems.Add($"{nameof(FreeRuns)} is {FreeRuns}; it must be 0 or more.");
        }

        if (Only is not (null or FreeRunsName) && !NamesOrder(Only, actionCount))
        {
            problems.Add(
                $"{nameof(Only)} is '{Only}'; it must be what a failed sweep prints, or the letters of its {actionCount} actions.");
        }

        if (problems.Count > 0)
        {
            throw new ArgumentException(string.Join(' ', problems), parameter);
        }
    }

    private static bool NamesOrder(string only, int actionCount)
    {
        var letters = IsLetters(only) ? only.ToUpperInvariant() : FirstActor().Match(only).Groups["letter"].Value;
        return letters.Length > 0 && letters.All(letter => letter == 'J' || letter < 'A' + actionCount);
    }

    [GeneratedRegex(@"\A([A-Ja-j][0-9]*)+\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Letters();

    [GeneratedRegex(@"\A(?<letter>[A-J])[0-9]* first(\z|; [A-J][0-9]* before [A-J][0-9]*'s )", RegexOptions.ExplicitCapture)]
    private static partial Regex FirstActor();
}
