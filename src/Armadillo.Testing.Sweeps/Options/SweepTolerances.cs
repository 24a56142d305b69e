namespace Armadillo.Testing.FailurePoints;

/// <summary>
/// The reasons for which a sweep without an invariant accepts a difference that data cannot decide. Its summary names each one that it
/// has used, and the option <see cref="SweepOptions.Disallow"/> makes it a finding.
/// </summary>
[Flags]
public enum SweepTolerances
{
    /// <summary>No tolerance.</summary>
    None = 0,

    /// <summary>An action that was refused and has changed nothing counts as not having run, although no serial order refuses it.</summary>
    RefusedAction = 1 << 0,

    /// <summary>A response below 400 counts as an error, because it has another form than those of the actions that succeed.</summary>
    OtherResponse = 1 << 1,

    /// <summary>The response to an action that the caller has repeated differs from that of a single call.</summary>
    RepeatedAction = 1 << 2,

    /// <summary>After a failure, a message was published again.</summary>
    RepeatedMessage = 1 << 3,

    /// <summary>After a failure, a <c>PUT</c> or <c>DELETE</c> was sent again.</summary>
    IdempotentMethod = 1 << 4,

    /// <summary>A call was sent again with the same idempotency key.</summary>
    IdempotencyKey = 1 << 5,

    /// <summary>After a failure, a background job has sent a call again whose path ends in the id of a new record.</summary>
    RelayedCall = 1 << 6,

    /// <summary>A key is missing that the undisturbed runs treat as a cache entry.</summary>
    EvictedKey = 1 << 7,

    /// <summary>The own records of Hangfire, Quartz, Wolverine, Marten, MassTransit or BullMQ differ.</summary>
    JobRecords = 1 << 8,

    /// <summary>Rows differ that the idle system was seen to change too, such as a heartbeat.</summary>
    Housekeeping = 1 << 9,

    /// <summary>Rows differ that only some undisturbed runs write.</summary>
    OccasionalRows = 1 << 10,

    /// <summary>A record has changed only in a time in whole seconds, by no more than the run has taken.</summary>
    ClockTick = 1 << 11,

    /// <summary>After a crash, the result includes what the application writes at every start.</summary>
    WorkAtStartup = 1 << 12,

    /// <summary>A number counts as a new key because it equals one in every undisturbed run, and its sequence could not be moved.</summary>
    AssumedKey = 1 << 13,

    /// <summary>The same calls or messages were sent in another order.</summary>
    CallOrder = 1 << 14,

    /// <summary>A header of a response, a call or a message differs. <c>Location</c> is always compared.</summary>
    Headers = 1 << 15,

    /// <summary>The same rows have their new keys or their times in another order.</summary>
    KeyOrder = 1 << 16,

    /// <summary>Calls such as <c>GET</c> differ, or one that <see cref="SweepOptions.SafeToRepeat"/> names was sent again.</summary>
    SafeCall = 1 << 17,

    /// <summary>In the sweep of a suite, the caller got an error after the data was stored, and a fake has missed a call.</summary>
    UnsentCall = 1 << 18,

    /// <summary>In the sweep of a suite, the calls to a fake differ, and the difference cannot be judged.</summary>
    UncomparedCall = 1 << 19,
}
