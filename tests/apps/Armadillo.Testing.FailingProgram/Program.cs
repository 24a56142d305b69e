// A web application with failure points.
using Armadillo.FailurePoints;

FailPoint.Hit("starting");
var app = WebApplication.CreateBuilder(args).Build();
using var http = new HttpClient();
app.MapGet("/hit", async (string name) =>
{
    try
    {
        return await FailPoint.HitAsync(name) ?? "passed";
    }
    catch (FailPointException e)
    {
        return $"threw: {e.Message}";
    }
});
app.MapGet("/call", (HttpRequest request) => http.GetStringAsync($"http://{request.Host}/hit?name=called"));
app.Run();

/// <summary>Names the application in tests.</summary>
public partial class Program;
