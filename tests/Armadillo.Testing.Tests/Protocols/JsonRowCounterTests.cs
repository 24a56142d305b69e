using System.Text;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Tests.Protocols;

public sealed class JsonRowCounterTests
{
    [Theory]
    [InlineData("""{"result": [ ]}""", 0L)]
    [InlineData("""{"results":[1],"extra":{"result":[1]},"result":[[1,2],"\\","\",]",{"a":1,"b":2},10]}""", 5L)]
    [InlineData("""{"name":"result","other":[1]}""", null)]
    [InlineData("""{"result":[1,2""", null)]
    [InlineData("""binary{"result":[1]}""", null)]
    public void Only_the_elements_of_the_complete_array_count(string json, long? expected)
    {
        var counter = new JsonRowCounter("result");

        Array.ForEach(Encoding.UTF8.GetBytes(json), one => counter.Append([one]));

        Assert.Equal(expected, counter.Count);
    }
}
