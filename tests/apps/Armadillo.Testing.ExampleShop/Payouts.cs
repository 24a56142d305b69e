using System.Security.Claims;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Mvc;
using Npgsql;

namespace ExampleShop;

/// <summary>Forms behind a login with cookies and antiforgery tokens. A payout uses up the voucher 1.</summary>
internal static class Payouts
{
    public static void AddServices(IServiceCollection services)
    {
        services.AddDataProtection().UseEphemeralDataProtectionProvider();
        services.AddAntiforgery().AddAuthorization().AddAuthentication(CookieAuthenticationDefaults.AuthenticationScheme).AddCookie();
    }

    public static void Map(WebApplication app)
    {
        app.UseAuthentication().UseAuthorization().UseAntiforgery();
        app.MapGet("/login", ShowForm);
        app.MapPost("/login", ([FromForm] string user, HttpContext context) =>
            context.SignInAsync(new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, user)], "password"))));
        app.MapGet("/payouts", ShowForm).RequireAuthorization();
        app.MapPost("/payouts", PayAsync).RequireAuthorization();
    }

    private static IResult ShowForm(IAntiforgery antiforgery, HttpContext context)
    {
        var tokens = antiforgery.GetAndStoreTokens(context);
        return Results.Content($"""<input name="{tokens.FormFieldName}" type="hidden" value="{tokens.RequestToken}">""", "text/html");
    }

    private static async Task<IResult> PayAsync([FromForm] int amount, NpgsqlDataSource db)
    {
        await using var pay = db.CreateCommand("UPDATE vouchers SET redeemed = true WHERE id = 1 AND NOT redeemed");
        return await pay.ExecuteNonQueryAsync() == 1 ? Results.Ok(amount) : Results.Conflict();
    }
}
