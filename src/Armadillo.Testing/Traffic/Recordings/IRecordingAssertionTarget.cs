using System.ComponentModel;

namespace Armadillo.Testing.Recordings.Results;

/// <summary>A <see cref="RequestRecording"/>. Assertions extend this interface, so that your own ones with the same names win.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IRecordingAssertionTarget
{
    internal RequestRecording Self => (RequestRecording)this;
}
