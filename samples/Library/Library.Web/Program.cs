using Library.Web;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddSingleton(_ => new Database(builder.Configuration.GetConnectionString("Library")!));

var app = builder.Build();

app.MapGet("/members/{member}/loans", (string member, Database database) => database.QueryAsync<string>(
    """
    FOR loan IN loans
      FILTER loan._from == @member
      FOR book IN books
        FILTER book._id == loan._to
        SORT book.title
        RETURN book.title
    """,
    new { member = $"members/{member}" }));

app.MapPost("/members/{member}/loans/{book}", async (string member, string book, Database database) =>
{
    if (!await database.ExistsAsync("members", member) || !await database.ExistsAsync("books", book))
    {
        return Results.NotFound();
    }

    // The unique index on _to refuses a second loan of a book.
    var isLent = await database.TryInsertAsync("loans", new { _from = $"members/{member}", _to = $"books/{book}" });
    return isLent ? Results.Created() : Results.Conflict();
});

app.Run();
