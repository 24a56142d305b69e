using System.Globalization;
using System.Text;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.RabbitMq.FailurePoints;

namespace Armadillo.Testing.RequestFailures;

/// <summary>The errors with which a failure point can make RabbitMQ fail.</summary>
/// <remarks>
/// The broker really closes the channel or ends the consumer, so it delivers their unacknowledged messages again.
/// <para>
/// The library cannot reproduce a cancelled consumer on a channel with transactions, so it forwards the request unchanged, and fails the
/// test.
/// </para>
/// </remarks>
/// <example><c>SetAsync(Requests.Acknowledging("orders"), RabbitMqErrors.ConsumerTimeout.Once())</c></example>
public static class RabbitMqErrors
{
    private const string LoginRefusal =
        "ACCESS_REFUSED - Login was refused using authentication mechanism PLAIN. For details see the broker logfile.";

    /// <summary>
    /// 406, as after <c>consumer_timeout</c>. The channel is closed as soon as its client has a message to acknowledge, also one that was
    /// delivered before the point was set. The handler's token is cancelled, and its acknowledgement then throws. Select the queue with
    /// <see cref="Requests.Acknowledging"/>.
    /// </summary>
    /// <remarks>
    /// RabbitMQ does that up to 4.2. A later version skips the test, because its timeout is a <see cref="ConsumerCancelled"/>.
    /// <para>
    /// On those later versions, classic queues never time out, and <c>AcknowledgementTimeout</c> skips the test too. Let the handler wait,
    /// for example for its token: an acknowledgement that is faster than the broker does not throw, but has no effect.
    /// </para>
    /// </remarks>
    public static Fail ConsumerTimeout { get; } = Fail.With(new ClosingError("consumer timeout", 406, DescribeTimeout)
    {
        IsConsumerTimeout = true,
        ComesDuringWork = true,
        RefusedRoles = StatementRoles.Acknowledgement,
        NamesMethod = false,
    });

    /// <summary>
    /// The error of <see cref="ConsumerTimeout"/> at the moment of an acknowledgement, which seems to succeed and has no effect.
    /// </summary>
    public static Fail AcknowledgementTimeout { get; } = Fail.With(new ClosingError("acknowledgement timeout", 406, DescribeTimeout)
    {
        IsConsumerTimeout = true,
        OnlyAt = StatementRoles.Acknowledgement,
        NamesMethod = false,
    });

    /// <summary>
    /// <c>basic.cancel</c>, as when a queue is deleted or loses its node. It ends a consumer right after its start, or in place of one of
    /// its acknowledgements. The channel stays open, and the queue keeps its messages.
    /// </summary>
    public static Fail ConsumerCancelled { get; } = Fail.With(new ConsumerCancellation());

    /// <summary>
    /// <c>basic.nack</c>, as from a full queue with <c>reject-publish</c>. No queue gets the message, and a publisher without confirmations
    /// does not notice.
    /// </summary>
    public static Fail PublishRejected { get; } = Fail.With(new PublishRejection());

    /// <summary>530, as at the connection limit of a user or a virtual host. Only a <see cref="Requests.Login"/> gets it.</summary>
    public static Fail TooManyConnections { get; } = Fail.With(new ClosingError("too many connections", 530, DescribeLimit)
    {
        OnlyAt = StatementRoles.Login,
        RefusedRoles = StatementRoles.Login,
    });

    /// <summary>403 at a <see cref="Requests.Login"/>. Set it on the server's instance.</summary>
    public static Fail WrongPassword { get; } = Fail.With(new ClosingError("wrong password", 403, static (_, _) => LoginRefusal)
    {
        OnlyAt = StatementRoles.Authentication,
        RefusedRoles = StatementRoles.Authentication,
        NamesMethod = false,
    });

    /// <summary>Any error in place of a request. 320, 402 and the codes from 500 on close the connection, and others the channel.</summary>
    /// <param name="code">The reply code, from 300 to 599.</param>
    /// <param name="text">The reply text of at most 255 bytes, for example <c>NOT_FOUND - no exchange 'orders' in vhost '/'</c>.</param>
    public static Fail Error(int code, string text)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(code, 300);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(code, 599);
        ArgumentException.ThrowIfNullOrEmpty(text);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Encoding.UTF8.GetByteCount(text), byte.MaxValue, nameof(text));
        return Fail.With(new ClosingError(string.Create(CultureInfo.InvariantCulture, $"error {code}"), code, (_, _) => text));
    }

    private static string DescribeTimeout(int channel, RequestStatement acknowledgement) =>
        string.Create(CultureInfo.InvariantCulture, $"PRECONDITION_FAILED - delivery acknowledgement on channel {channel} timed out. ")
        + "Timeout value used: 1800000 ms. This timeout value can be configured, see consumers doc guide to learn more";

    private static string DescribeLimit(int channel, RequestStatement login) =>
        $"NOT_ALLOWED - access to vhost '{RequestNames.Cut(login.Subjects[0], 60)}' refused: connection limit is reached";
}
