using Armadillo.Testing.FailureData;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Records;
using Armadillo.Testing.Tests.Time;

namespace Armadillo.Testing.Tests.FailureData;

public sealed class KeptRowTests
{
    [Fact]
    public async Task The_baseline_is_read_until_two_reads_agree_so_a_background_write_is_not_kept()
    {
        var rows = new BaselineRows();
        var readCounts = new List<int>();

        foreach (var rowCount in new[] { 1001, 1000, 1000, 1000 })
        {
            var reader = new Reader(rowCount);
            var baseline = await rows.ReadAsync(reader, wanted: null, new DataSnapshot(), Deadline.Never);
            Assert.Equal(rowCount, baseline.Tables["items"].Records.Count);
            readCounts.Add(reader.ReadCount);
        }

        Assert.Equal([1, 1, 1, 0], readCounts);
    }

    [Fact]
    public async Task All_failures_together_need_two_new_resources()
    {
        var time = new ManualTime();
        var rows = new ResourceRows(time);
        var fresh = new Reader(10);

        foreach (var rowCount in new[] { 11, 9, 8, 7 })
        {
            var changes = await rows.CompareAsync("db", _ => ReadAsync(new Reader(rowCount)), _ => ReadAsync(fresh));
            Assert.Equal(Math.Abs(rowCount - 10), Assert.Single(changes.Tables).Rows.Count);
            time.Advance(TimeSpan.FromSeconds(2));
        }

        Assert.Equal(2, fresh.ReadCount);

        static Task<DataSnapshot> ReadAsync(Reader reader) => new SnapshotRead(reader, Deadline.Never).RunAsync();
    }

    private sealed class Reader(int rowCount) : RecordReader
    {
        public int ReadCount { get; private set; }

        public override Task ReadAsync(RecordSet records, CancellationToken cancellationToken)
        {
            ReadCount++;
            foreach (var id in Enumerable.Range(1, rowCount))
            {
                records.GetTable("items", "items").Add($$"""{"id":{{id}}}""");
            }

            return Task.CompletedTask;
        }
    }
}
