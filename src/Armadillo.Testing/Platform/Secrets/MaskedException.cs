namespace Armadillo.Testing.Secrets;

/// <summary>Takes the place of an inner exception whose message has a secret, because test frameworks print all of them.</summary>
internal sealed class MaskedException : Exception
{
    private MaskedException(Exception original, SecretMask mask)
        : base($"{original.GetType().FullName}: {mask.Apply(original.Message)}", Replace(original.InnerException, mask)) =>
        StackTrace = original.StackTrace;

    /// <summary>That of the original exception.</summary>
    public override string? StackTrace { get; }

    /// <summary>Returns the exception itself unless it, or one within it, shows a known secret.</summary>
    public static Exception? Replace(Exception? exception, SecretMask mask)
    {
        for (var current = exception; current is not null; current = current.InnerException)
        {
            if (mask.HideKnownValues(current.Message) != current.Message)
            {
                return new MaskedException(exception!, mask);
            }
        }

        return exception;
    }
}
