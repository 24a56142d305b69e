using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Postgres.Databases;

/// <summary>The names of the users and databases that this library has on a server.</summary>
internal sealed partial record PostgresNames
{
    private const string Standard = "postgres";

    /// <summary>Takes the place of the standard name, for the superuser or its database, when the spec asks for that name.</summary>
    private const string Substitute = "armadillo";

    private const int MaxLength = 63;

    public static PostgresNames Default { get; } = new();

    /// <summary>The user that the library works as.</summary>
    public string Superuser { get; init; } = Standard;

    /// <summary>The database to which the superuser connects for work on other ones.</summary>
    public string MaintenanceDatabase { get; init; } = Standard;

    /// <summary>Owns the template and its copies, so that tests own their tables.</summary>
    public string User { get; init; } = "tester";

    /// <summary>The role as which tests connect; null if that is <see cref="User"/>.</summary>
    public string? ApplicationUser { get; init; }

    public string TestUser => ApplicationUser ?? User;

    /// <summary>The role through which <see cref="User"/> is a member of the migrations' roles without inheriting from them.</summary>
    public string MembershipRole { get; init; } = "armadillo_roles";

    public string Template { get; init; } = "template_tests";

    /// <summary>What the names of the copies begin with. It needs no quotes.</summary>
    public string Prefix { get; init; } = "test";

    /// <summary>The first copy, which applications use.</summary>
    public string MainDatabase { get => field ?? GetCopy(1); init; }

    /// <summary>Returns the names on a server that this library starts.</summary>
    /// <param name="database">Name of the main database; null for the default.</param>
    /// <param name="user">Name of its owner; null for the default.</param>
    public static PostgresNames Create(string? database, string? user) => new()
    {
        Superuser = user == Standard ? Substitute : Standard,
        MaintenanceDatabase = database == Standard ? Substitute : Standard,
        User = user ?? Default.User,
        MainDatabase = database ?? Default.MainDatabase,
    };

    /// <summary>Says why a database or a user cannot have these names.</summary>
    public static IEnumerable<string> FindProblems(string? database, string? user, string? applicationUser)
    {
        if (applicationUser == Standard)
        {
            yield return $"ApplicationUser is {Standard}, a superuser. If production connects as that role, set User = \"{Standard}\" too.";
        }

        (string, string?, Regex)[] names =
        [
            ("Database", database, ReservedDatabase()),
            ("User", user, ReservedUser()),
            ("ApplicationUser", applicationUser, ReservedUser()),
        ];
        foreach (var (property, name, reserved) in names)
        {
            if (name is not null && (Encoding.UTF8.GetByteCount(name) is 0 or > MaxLength || name.Any(char.IsControl)))
            {
                yield return $"{property} must have 1 to {MaxLength} bytes and no control characters.";
            }
            else if (name is not null && reserved.IsMatch(name))
            {
                yield return $"{property} is '{name}', a name that PostgreSQL or this library needs; choose another one.";
            }
        }
    }

    /// <summary>Returns the name under which a copy of the template is created.</summary>
    public string GetCopy(int number) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}_{number}");

    /// <summary>Returns the name under which a copy of the template is used.</summary>
    public string GetDatabase(int number) => number == 1 ? MainDatabase : GetCopy(number);

    [GeneratedRegex("^(template[01]|template_tests|test_(?!1$)[0-9]+|armadillo|pgbouncer)$", RegexOptions.ExplicitCapture)]
    private static partial Regex ReservedDatabase();

    [GeneratedRegex("^(pg_.*|public|none|armadillo|pgbouncer)$", RegexOptions.ExplicitCapture)]
    private static partial Regex ReservedUser();
}
