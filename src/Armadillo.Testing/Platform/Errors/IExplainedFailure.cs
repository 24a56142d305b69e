namespace Armadillo.Testing.Callbacks;

/// <summary>An exception whose message can tell what has happened, so that the output of the test needs only a few log lines.</summary>
internal interface IExplainedFailure
{
    bool IsExplained { get; }
}
