global using RegisterOperation =
    Armadillo.Testing.Chaos.Operation<Armadillo.Testing.Chaos.RegisterCommand, Armadillo.Testing.Chaos.RegisterResult>;

namespace Armadillo.Testing.Chaos.Tests.Checking;

/// <summary>Operations on a register, with times in milliseconds.</summary>
internal static class Registers
{
    public static RegisterOperation Read(int start, int end, string? value, string key = "x") =>
        Succeeded(start, end, RegisterCommand.Read(key), RegisterResult.Found(value));

    public static RegisterOperation Write(int start, int end, string? value, string key = "x") =>
        Succeeded(start, end, RegisterCommand.Write(key, value), RegisterResult.Applied);

    public static RegisterOperation Swap(int start, int end, string? expected, string value, bool isApplied) =>
        Succeeded(start, end, RegisterCommand.CompareAndSet("x", expected, value), new RegisterResult(null, isApplied));

    public static RegisterOperation Unknown(RegisterOperation operation) =>
        operation with { Outcome = OperationOutcome.Unknown, Output = default };

    public static RegisterOperation Failed(RegisterOperation operation) =>
        operation with { Outcome = OperationOutcome.Failed, Output = default };

    public static Operation<TInput, TOutput> Succeeded<TInput, TOutput>(int start, int end, TInput input, TOutput output) =>
        new(0, input, output, OperationOutcome.Succeeded, TimeSpan.FromMilliseconds(start), TimeSpan.FromMilliseconds(end));
}
