using Npgsql;

namespace Club.Web;

public static class Sales
{
    public static void MapSales(this WebApplication app)
    {
        // Planted: two requests can both find the voucher unused.
        app.MapPost("/vouchers/{code}/redeem", async (string code, int member, Database db) =>
        {
            if (await db.QueryAsync("SELECT cents, is_redeemed FROM vouchers WHERE code = $1", code) is not [int cents, bool isRedeemed])
            {
                return Results.NotFound();
            }

            if (isRedeemed)
            {
                return Results.Conflict();
            }

            const string Redeem =
                "WITH used AS (UPDATE vouchers SET is_redeemed = true WHERE code = $1) INSERT INTO credits VALUES (DEFAULT, $2, $3)";
            await db.QueryAsync(Redeem, code, member, cents);
            return Results.NoContent();
        });

        // Planted: when only the response of the INSERT is lost, the retry stores the order again.
        app.MapPost("/orders", async (int member, string item, Database db) =>
        {
            const string Insert = "INSERT INTO orders (member_id, item) VALUES ($1, $2) RETURNING id";
            object[]? row;
            try
            {
                row = await db.QueryAsync(Insert, member, item);
            }
            catch (NpgsqlException e) when (e.IsTransient)
            {
                row = await db.QueryAsync(Insert, member, item);
            }

            return Results.Created($"/orders/{row![0]}", row[0]);
        });

        app.MapGet("/orders/{id}/state", async (int id, Database db) =>
            await db.QueryAsync("SELECT state FROM orders WHERE id = $1", id) is [var state] ? Results.Ok(state) : Results.NotFound());

        app.MapPost("/orders/{id}/cancel", (int id, Database db) => CloseAsync(db, id, "cancelled"));

        app.MapPost("/orders/{id}/ship", (int id, Database db) => CloseAsync(db, id, "shipped"));

        app.MapPost("/courses/{id}/bookings", async (int id, int member, Database db) =>
        {
            const string Book = """
                WITH place AS (UPDATE courses SET free_places = free_places - 1 WHERE id = $1 AND free_places > 0 RETURNING id)
                INSERT INTO bookings SELECT id, $2 FROM place RETURNING course_id
                """;
            try
            {
                return await db.QueryAsync(Book, id, member) is null ? Results.Conflict("The course is full.") : Results.NoContent();
            }
            catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.UniqueViolation)
            {
                return Results.Conflict("The member has booked this course.");
            }
        });
    }

    private static async Task<IResult> CloseAsync(Database db, int id, string state) =>
        await db.QueryAsync("UPDATE orders SET state = $2 WHERE id = $1 AND state = 'open' RETURNING id", id, state) is null
            ? Results.Conflict()
            : Results.NoContent();
}
