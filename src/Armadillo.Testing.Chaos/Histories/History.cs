using System.Collections;
using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos;

/// <summary>The operations of concurrent clients, in the order in which they were recorded. Safe for use from several threads.</summary>
/// <typeparam name="TInput">The type of an operation's input.</typeparam>
/// <typeparam name="TOutput">The type of an operation's output.</typeparam>
/// <param name="time">The clock. Default: that of the system.</param>
public sealed class History<TInput, TOutput>(TimeProvider? time = null) : IReadOnlyList<Operation<TInput, TOutput>>
{
    private readonly Lock _lock = new();
    private readonly List<Operation<TInput, TOutput>> _operations = [];
    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private readonly long _origin = (time ?? TimeProvider.System).GetTimestamp();

    /// <summary>The time since the history was created, which is the clock of its operations.</summary>
    public TimeSpan Elapsed => _time.GetElapsedTime(_origin);

    /// <inheritdoc/>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _operations.Count;
            }
        }
    }

    /// <inheritdoc/>
    public Operation<TInput, TOutput> this[int index]
    {
        get
        {
            lock (_lock)
            {
                return _operations[index];
            }
        }
    }

    /// <summary>
    /// Records the start of an operation. Call this before the request is sent. The outcome is unknown until the operation ends.
    /// </summary>
    /// <returns>The index of the operation, for <see cref="Succeed"/>, <see cref="Fail"/> or <see cref="Abandon"/>.</returns>
    public int Begin(int client, TInput input)
    {
        var now = Elapsed;
        return Add(new(client, input, default!, OperationOutcome.Unknown, now, now));
    }

    /// <summary>Records that an operation has taken effect. Its output must not change afterwards.</summary>
    public void Succeed(int index, TOutput output) => End(index, OperationOutcome.Succeeded, output, error: null);

    /// <summary>Records that an operation had no effect and never will.</summary>
    public void Fail(int index, string? error = null) => End(index, OperationOutcome.Failed, default!, error);

    /// <summary>Records that the client has given up on an operation, which may still take effect.</summary>
    public void Abandon(int index, string? error = null) => End(index, OperationOutcome.Unknown, default!, error);

    /// <summary>Adds an operation that was recorded elsewhere.</summary>
    /// <returns>The index of the operation.</returns>
    public int Add(Operation<TInput, TOutput> operation)
    {
        lock (_lock)
        {
            _operations.Add(operation);
            return _operations.Count - 1;
        }
    }

    /// <summary>Writes one JSON object per operation, with times in milliseconds. <see cref="AddJsonLines"/> reads them.</summary>
    public void WriteJsonLines(Stream stream)
    {
        ArgumentNullException.ThrowIfNull(stream);
        HistoryFile.Write(this, stream, static line => line);
    }

    /// <summary>Adds the operations that <see cref="WriteJsonLines"/> or a failed chaos run has written.</summary>
    /// <remarks>
    /// Values are written with System.Text.Json. One that would not be read back unchanged, or that contains a secret, is written as
    /// <c>inputText</c> or <c>outputText</c> instead, and <c>AddJsonLines</c> refuses such a line. A hierarchy of input types needs
    /// <c>[JsonDerivedType]</c>.
    /// </remarks>
    /// <exception cref="FormatException">A line is not an operation; the message has its number.</exception>
    public void AddJsonLines(Stream stream)
    {
        ArgumentNullException.ThrowIfNull(stream);
        HistoryFile.Read<TInput, TOutput>(stream).ForEach(operation => Add(operation));
    }

    /// <summary>Returns the operations that have begun so far.</summary>
    public IEnumerator<Operation<TInput, TOutput>> GetEnumerator()
    {
        for (int index = 0, count = Count; index < count; index++)
        {
            yield return this[index];
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private void End(int index, OperationOutcome outcome, TOutput output, string? error)
    {
        var now = Elapsed;
        lock (_lock)
        {
            var begun = _operations[index];
            _operations[index] = begun.Outcome == OperationOutcome.Unknown
                ? begun with { Outcome = outcome, Output = output, End = now, Error = error }
                : throw new InvalidOperationException($"The operation {begun.Input} has already ended.");
        }
    }
}
