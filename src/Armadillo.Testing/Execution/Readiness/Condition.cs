using System.ComponentModel;
using System.Globalization;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Identity;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Readiness;

namespace Armadillo.Testing;

/// <summary>A condition to wait for. Conditions are values that can be stored and combined, and are checked only during a wait.</summary>
/// <remarks>During a wait, a condition is checked when something changes, and otherwise every 25 to 500 ms.</remarks>
public abstract class Condition
{
    private protected Condition()
    {
    }

    /// <summary>A description of the condition, for messages.</summary>
    public abstract string Description { get; }

    /// <summary>Whether it sends HTTP requests.</summary>
    internal virtual bool UsesHttp => false;

    /// <summary>
    /// The part of it that still holds while a healthy server runs and can be checked again and again: HTTP requests, and what a kit marks. Not TCP
    /// connections: the kernel accepts them for a server that hangs, and some servers lock out clients that connect and say nothing.
    /// </summary>
    internal virtual Condition? HealthPart => null;

    /// <summary>Creates the probe for one wait. Called before the launch when the wait is part of the start.</summary>
    internal abstract ConditionProbe CreateProbe(ConditionContext context);

    /// <summary>A condition that is met as soon as the process has been launched.</summary>
    public static Condition Launched { get; } = new DelegateCondition("the process is launched", static (_, _) => ValueTask.FromResult((true, "launched")));

    /// <summary>Returns a condition that is met when a GET request to the instance gets the expected response.</summary>
    /// <param name="path">The path and query, beginning with a slash.</param>
    /// <param name="options">The expected response. Default: status 200.</param>
    public static Condition Http(string path, HttpConditionOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(path);
        return path.StartsWith('/')
            ? new HttpCondition(path, options ?? new HttpConditionOptions())
            : throw new ArgumentException($"The path '{path}' must begin with a slash.", nameof(path));
    }

    /// <summary>Returns a condition that is met when the instance's port accepts connections.</summary>
    public static Condition Tcp() => new DelegateCondition("the port accepts connections", ConnectAsync);

    /// <summary>Returns a condition that is met when the instance has logged a matching line since its last launch.</summary>
    /// <remarks>Colour codes in the line are ignored.</remarks>
    /// <param name="pattern">Matched against single lines of standard output and standard error.</param>
    public static Condition LogLine(Regex pattern) => new LogLineCondition(pattern);

    /// <summary>Returns a condition that is met when the instance has logged a matching line since its last launch.</summary>
    /// <param name="pattern">A regular expression, matched against single lines of standard output and standard error.</param>
    public static Condition LogLine(string pattern) => LogLine(new Regex(pattern, RegexOptions.CultureInvariant));

    /// <summary>
    /// Returns a condition that is met when a command exits with code 0 and its output matches. The command runs for each check, and is
    /// killed if it takes too long.
    /// </summary>
    /// <param name="program">The path of the executable, or its name on PATH.</param>
    /// <param name="arguments">
    /// The arguments, which are passed unchanged, without a shell or quoting. <c>{port}</c> is the port of the instance.
    /// </param>
    /// <param name="output">Matched against standard output followed by standard error. Default: any output.</param>
    public static Condition Command(string program, IReadOnlyList<string> arguments, Regex? output = null) => new CommandCondition(program, arguments, output, isInContainer: false);

    /// <summary>
    /// Returns a condition like <see cref="Command"/>, but runs the command in the instance's container. If the instance is a process, the
    /// command runs on this machine.
    /// </summary>
    /// <param name="program">The path of the executable, or its name on PATH there.</param>
    /// <param name="arguments">
    /// The arguments, which are passed unchanged, without a shell or quoting. <c>{port}</c> is the port of the instance.
    /// </param>
    /// <param name="output">Matched against standard output followed by standard error. Default: any output.</param>
    public static Condition CommandInContainer(string program, IReadOnlyList<string> arguments, Regex? output = null) => new CommandCondition(program, arguments, output, isInContainer: true);

    /// <summary>Returns a condition that is met when a file exists and is not empty.</summary>
    /// <param name="path">Absolute, or relative to the instance's directory.</param>
    public static Condition FileHasContent(string path) => new FileCondition(path);

    /// <summary>Returns a condition that calls your check repeatedly until it returns true.</summary>
    /// <param name="description">A description of the condition.</param>
    /// <param name="check">Returns whether the condition is met, and what was observed. An exception counts as not met.</param>
    public static Condition When(string description, Func<ConditionContext, CancellationToken, ValueTask<(bool IsMet, string Detail)>> check) =>
        new DelegateCondition(description, check);

    /// <summary>Returns a condition that is met when all of the conditions are met at the same time.</summary>
    public static Condition All(params IReadOnlyList<Condition> conditions) => new AllCondition(conditions);

    /// <summary>Returns a condition that is met when at least one of the conditions is met.</summary>
    public static Condition Any(params IReadOnlyList<Condition> conditions) => new AnyCondition(conditions);

    /// <summary>Returns the condition as one that also shows later whether the server is healthy, so that it is monitored without a <see cref="HealthSpec"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Condition AsHealthCheck() => new HealthCheckCondition(this);

    /// <summary>Returns a condition that waits for this one, then for <paramref name="next"/>.</summary>
    public Condition Then(Condition next) => new ThenCondition(this, next);

    /// <summary>Returns a copy of the condition with a timeout that ends the wait.</summary>
    /// <param name="timeout">The timeout, greater than zero.</param>
    public Condition Within(TimeSpan timeout)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeout, TimeSpan.Zero);
        return new WithinCondition(this, timeout);
    }

    /// <summary>Returns whether both conditions perform the same check, so that fixtures with equal specs can share a server.</summary>
    public sealed override bool Equals(object? obj) => obj is Condition other && Fingerprint.AreEqual(this, other);

    /// <inheritdoc/>
    public sealed override int GetHashCode() => GetType().GetHashCode();

    /// <inheritdoc/>
    public override string ToString() => Description;

    private protected static async ValueTask<(bool IsMet, string Detail)> ConnectAsync(
        ConditionContext context, CancellationToken cancellationToken)
    {
        var endpoint = context.Target.Endpoint ?? throw new InvalidOperationException($"{context.Target.Name} has no port to connect to.");
        using var client = new TcpClient { NoDelay = true };
        await client.ConnectAsync(endpoint.Host, endpoint.Port, cancellationToken).ConfigureAwait(false);
        return await context.Target.HasAcceptedAsync(client.Client, cancellationToken).ConfigureAwait(false)
            ? (true, string.Create(CultureInfo.InvariantCulture, $"connected to {endpoint.Host}:{endpoint.Port}"))
            : (false,
                "the port is published, but no server in the container takes clients there yet; one that listens on 127.0.0.1 never does");
    }
}

/// <summary>Checks a condition during one wait.</summary>
internal abstract class ConditionProbe : IDisposable
{
    /// <summary>Checks once. An exception or a cancellation becomes an observation.</summary>
    internal abstract ValueTask<Observation> CheckAsync(Condition condition, CancellationToken cancellationToken);

    /// <summary>Ends subscriptions.</summary>
    public abstract void Dispose();
}

/// <summary>Checks a condition that has no parts.</summary>
/// <param name="checkAsync">Checks once. An exception counts as not met.</param>
/// <param name="subscription">What ends with the wait.</param>
internal sealed class SimpleProbe(
    Func<CancellationToken, ValueTask<(bool IsMet, string Detail)>> checkAsync, IDisposable? subscription = null) : ConditionProbe
{
    public override void Dispose() => subscription?.Dispose();

    internal override async ValueTask<Observation> CheckAsync(Condition condition, CancellationToken cancellationToken)
    {
        try
        {
            var check = checkAsync(cancellationToken);

            // Abandoned when it ignores its token.
            var (isMet, detail) = check.IsCompleted
                ? await check.ConfigureAwait(false)
                : await check.AsTask().WaitAsync(cancellationToken).ConfigureAwait(false);
            return new Observation(condition.Description, isMet, detail);
        }
        catch (Exception) when (cancellationToken.IsCancellationRequested)
        {
            return new Observation(condition.Description, false, "no answer to the last check");
        }
        catch (Exception e)
        {
            return new Observation(condition.Description, false, GetInnermost(e).Message);
        }
    }

    /// <summary>The beginning of a text, in one line.</summary>
    internal static string Excerpt(string text, int maxLength)
    {
        var line = text.Trim().ReplaceLineEndings(" ");
        return line.Length <= maxLength ? line : line[..maxLength] + "...";
    }

    private static Exception GetInnermost(Exception e) => e.InnerException is { } inner ? GetInnermost(inner) : e;
}

internal sealed class HealthCheckCondition(Condition condition) : Condition
{
    public override string Description => condition.Description;

    internal override bool UsesHttp => condition.UsesHttp;

    internal override Condition HealthPart => this;

    internal override ConditionProbe CreateProbe(ConditionContext context) => condition.CreateProbe(context);
}

internal sealed class DelegateCondition(
    string description, Func<ConditionContext, CancellationToken, ValueTask<(bool IsMet, string Detail)>> check) : Condition
{
    public override string Description { get; } = description;

    // User code may block its thread; then only this check is lost.
    internal override ConditionProbe CreateProbe(ConditionContext context) => new SimpleProbe(
        async token => await Task.Run(() => check(context, token).AsTask(), token).ConfigureAwait(false));
}

internal sealed class FileCondition(string path) : Condition
{
    public override string Description => $"the file {path} exists and is not empty";

    internal override ConditionProbe CreateProbe(ConditionContext context)
    {
        var fullPath = Path.Combine(context.Target.Directories.Root, path);
        return new SimpleProbe(_ =>
        {
            var file = new FileInfo(fullPath);
            return ValueTask.FromResult((file is { Exists: true, Length: > 0 }, file.Exists ? $"{file.Length} bytes" : "no such file"));
        });
    }
}
