namespace Armadillo.Testing.Recordings.Results;

/// <summary>What an action has returned and sent. Get one from <c>RecordWithResultAsync</c>.</summary>
/// <typeparam name="T">The type of the result.</typeparam>
/// <param name="Result">The result of the action.</param>
/// <param name="Recording">Its statements.</param>
public sealed record RecordedResult<T>(T Result, RequestRecording Recording);
