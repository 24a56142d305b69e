using System.ComponentModel;

namespace Armadillo.Testing.Recordings.Results;

/// <summary>
/// A <see cref="SentRequest"/>. Assertions extend a sequence of this interface, so that your own extension methods with the same names
/// win, whether they take a <see cref="RequestRecording"/> or one of its collection interfaces.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IRecordingEntry;
