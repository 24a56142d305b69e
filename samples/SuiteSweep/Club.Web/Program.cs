using Club.Web;
using Npgsql;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddSingleton(_ => NpgsqlDataSource.Create(builder.Configuration.GetConnectionString("Club")!));
builder.Services.AddSingleton<Database>();
builder.Services.AddSingleton<IMailer, ConsoleMailer>();

var app = builder.Build();
app.MapMembers();
app.MapSales();
app.Run();
