using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Postgres.Tests.Recordings;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;
using UserSuite.Assertions;

#pragma warning disable IDE0161 // The test must import the user's namespace beside that of the library, from outside both.
namespace UserSuite
{
    public sealed class OwnAssertionTests(TestDatabase database) : IClassFixture<StrictShop>
    {
        [Fact]
        public async Task An_extension_method_of_the_user_wins_whichever_type_of_a_recording_it_takes()
        {
            var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync("SELECT * FROM orders"));

            Assert.Equal("list: 1 of 3", sent.AssertExactly(3, Requests.Reading()));
            Assert.Equal("sequence: 1 of 3", sent.AssertExactly(3));
            Assert.Equal("untyped: 1 of 2", sent.AssertNoRepeats(Requests.Reading(), 2));
            Assert.Equal("untyped: 1 of 2", sent.ToList().AssertNoRepeats(Requests.Reading(), 2));
            Assert.Equal("generic: 1", sent.ByRoundTrip());
            Assert.Equal("recording: 1", sent.AssertNothingLeftOpen());
            Assert.Equal("own: 7", await database.RecordWithResultAsync(() => Task.FromResult(7)));
        }
    }
}

namespace UserSuite.Assertions
{
    internal static class OwnAssertions
    {
        public static string AssertExactly(this IReadOnlyList<SentRequest> sent, int count, Requests requests) =>
            $"list: {((RequestRecording)sent).Where(requests).Count} of {count}";

        public static string AssertExactly(this IEnumerable<SentRequest> sent, int count, string because = "") =>
            $"sequence: {sent.Count()} of {count}{because}";

        public static string AssertNoRepeats(this System.Collections.IEnumerable sent, Requests _, int limit) =>
            $"untyped: {sent.Cast<object>().Count()} of {limit}";

        public static string ByRoundTrip<T>(this IEnumerable<T> sent) => $"generic: {sent.Count()}";

        public static string AssertNothingLeftOpen(this RequestRecording sent) => $"recording: {sent.Count}";

        public static async Task<string> RecordWithResultAsync<T>(this object _, Func<Task<T>> action) => $"own: {await action()}";
    }
}
