namespace Club.Web;

public sealed record NewMember(string Email, string Name);

public sealed record Member(int Id, string Name, bool WantsNewsletter, long Credit);

public static class Members
{
    public static void MapMembers(this WebApplication app)
    {
        app.MapPost("/members", async (NewMember member, Database db, IMailer mailer) =>
        {
            if (!member.Email.Contains('@', StringComparison.Ordinal))
            {
                return Results.BadRequest();
            }

            const string Insert = "INSERT INTO members (email, name) VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING id";
            if (await db.QueryAsync(Insert, member.Email, member.Name) is not [var id])
            {
                return Results.Conflict();
            }

            mailer.Send(member.Email, "Welcome");
            return Results.Created($"/members/{id}", id);
        });

        app.MapGet("/members/{id}", async (int id, Database db) =>
            await FindAsync(db, id) is { } member ? Results.Ok(member) : Results.NotFound());

        app.MapPut("/members/{id}/name", async (int id, string name, Database db) =>
            await db.QueryAsync("UPDATE members SET name = $2 WHERE id = $1 RETURNING id", id, name) is null
                ? Results.NotFound()
                : Results.NoContent());

        // Planted: it writes the whole member back, and so undoes a new name that was stored after its read.
        app.MapPut("/members/{id}/newsletter", async (int id, bool wanted, Database db) =>
        {
            if (await FindAsync(db, id) is not { } member)
            {
                return Results.NotFound();
            }

            await db.QueryAsync("UPDATE members SET name = $2, wants_newsletter = $3 WHERE id = $1", id, member.Name, wanted);
            return Results.NoContent();
        });

        app.MapDelete("/members/{id}", async (int id, Database db) =>
            await db.QueryAsync("DELETE FROM members WHERE id = $1 RETURNING id", id) is null ? Results.NotFound() : Results.NoContent());
    }

    private static async Task<Member?> FindAsync(Database db, int id)
    {
        const string Select = """
            SELECT name, wants_newsletter, (SELECT coalesce(sum(cents), 0) FROM credits WHERE member_id = $1) FROM members WHERE id = $1
            """;
        return await db.QueryAsync(Select, id) is [string name, bool wants, long credit] ? new Member(id, name, wants, credit) : null;
    }
}
