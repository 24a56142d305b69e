using Npgsql;

namespace ExampleShop;

/// <summary>The endpoint of the tutorial before and after its fix, and those that the other pages about sweeps add.</summary>
internal static class Vouchers
{
    public static void MapWithRace(WebApplication app)
    {
        app.MapPost("/vouchers/{id}/redeem", async (int id, NpgsqlDataSource db) =>
        {
            await using var check = db.CreateCommand($"SELECT redeemed FROM vouchers WHERE id = {id}");
            if (await check.ExecuteScalarAsync() is not false)
            {
                return Results.Conflict();
            }

            await using var redeem = db.CreateCommand($"""
                UPDATE vouchers SET redeemed = true WHERE id = {id};
                INSERT INTO credits (voucher) VALUES ({id})
                """);
            await redeem.ExecuteNonQueryAsync();
            return Results.Ok();
        });
    }

    public static void MapFixed(WebApplication app)
    {
        app.MapPost("/vouchers/{id}/redeem", async (int id, NpgsqlDataSource db) =>
        {
            await using var redeem = db.CreateCommand($"""
                WITH won AS (UPDATE vouchers SET redeemed = true WHERE id = {id} AND NOT redeemed RETURNING id)
                INSERT INTO credits (voucher) SELECT id FROM won
                """);
            return await redeem.ExecuteNonQueryAsync() == 1 ? Results.Ok() : Results.Conflict();
        });
        app.MapPost("/vouchers", async (NpgsqlDataSource db) =>
        {
            await using var create = db.CreateCommand("INSERT INTO vouchers (id) SELECT max(id) + 1 FROM vouchers RETURNING id");
            return Results.Created($"/vouchers/{await create.ExecuteScalarAsync()}", null);
        });
        app.MapGet("/vouchers/uncredited", async (NpgsqlDataSource db) =>
        {
            await using var count = db.CreateCommand(
                "SELECT count(*) FROM vouchers WHERE redeemed AND id NOT IN (SELECT voucher FROM credits)");
            return await count.ExecuteScalarAsync();
        });
    }
}
