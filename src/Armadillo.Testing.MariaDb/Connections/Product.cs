namespace Armadillo.Testing.MariaDb.Connections;

/// <summary>MariaDB or MySQL, with the names of its client programs.</summary>
internal sealed record Product(string Name, string Client, string Dump, string TimeZoneLoader, string ClientPackage)
{
    public static Product MariaDb { get; } = new("MariaDB", "mariadb", "mariadb-dump", "mariadb-tzinfo-to-sql", "mariadb-client");

    public static Product MySql { get; } = new("MySQL", "mysql", "mysqldump", "mysql_tzinfo_to_sql", "mysql-client");

    public bool IsMySql => this == MySql;
}
