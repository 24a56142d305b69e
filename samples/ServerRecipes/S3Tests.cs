using Amazon.S3;

namespace ServerRecipes;

public sealed class S3() : SystemFixture(
    new ServerSpec(
        "weed", "mini", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-dir={data}", "-s3.port={port}", "-master.port={port:master}",
        "-volume.port={port:volume}", "-filer.port={port:filer}", "-webdav=false", "-admin.ui=false", "-master.telemetry=false")
    {
        Name = "s3",
        Environment = new Dictionary<string, string> { ["AWS_ACCESS_KEY_ID"] = "test", ["AWS_SECRET_ACCESS_KEY"] = "test" },
        Readiness = Condition.Http("/healthz"),
    });

public sealed class S3Tests(S3 s3) : IClassFixture<S3>
{
    [Theory]
    [InlineData("tea")]
    [InlineData("coffee")]
    public async Task Each_test_finds_only_its_own_object(string key)
    {
        using var client = new AmazonS3Client(
            "test", "test", new AmazonS3Config { ServiceURL = s3["s3"].Access["url"], ForcePathStyle = true });
        await client.PutBucketAsync("orders");

        await client.PutObjectAsync(new() { BucketName = "orders", Key = key, ContentBody = "3" });

        var objects = await client.ListObjectsV2Async(new() { BucketName = "orders" });
        Assert.Equal(key, Assert.Single(objects.S3Objects).Key);
    }
}
