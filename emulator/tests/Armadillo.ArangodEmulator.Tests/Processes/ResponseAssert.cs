namespace Armadillo.ArangodEmulator.Tests.Processes;

internal static class ResponseAssert
{
    /// <summary>Asserts the status, and that the body has exactly these attributes in this order.</summary>
    public static void HasAttributes(Answer response, int status, params string[] names)
    {
        Assert.Equal(status, response.Status);
        Assert.Equal(names, response.Body!.AsObject().Select(static attribute => attribute.Key));
    }
}
